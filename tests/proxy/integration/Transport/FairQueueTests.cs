using Clarion.Proxy.Transport;

namespace Clarion.Tests.Integration.Proxy.Transport;

public sealed class FairQueueTests
{
    private readonly FairQueue<Action> queue = new();
    private readonly List<int> order = [];

    [Fact]
    public void Newcomer_does_not_wait_for_the_backlog_of_another_flow()
    {
        Enqueue(flow: 1, count: 1_000);
        Run(count: 10);
        Enqueue(flow: 2, count: 1);
        Run(count: 1);

        Assert.Equal(2, order[^1]);
    }

    [Fact]
    public void Flows_get_the_same_time_whatever_their_steps_cost()
    {
        Enqueue(flow: 1, count: 10_000);
        Enqueue(flow: 100, count: 10_000);
        Run(count: 1_010);

        Assert.InRange(order.Count(flow => flow == 100), 10, 11);
    }

    [Fact]
    public void Idle_flow_earns_no_credit()
    {
        Enqueue(flow: 2, count: 1);
        Enqueue(flow: 1, count: 2_000);
        Run(count: 1_000);
        order.Clear();
        Enqueue(flow: 2, count: 1_000);
        Run(count: 30);

        Assert.InRange(order.Count(flow => flow == 2), 9, 12);
    }

    private void Enqueue(int flow, int count)
    {
        for (var i = 0; i < count; i++)
            queue.Enqueue(flow, () => order.Add(flow));
    }

    /// <summary>Runs steps that each cost as much as the number of their flow.</summary>
    private void Run(int count)
    {
        for (var i = 0; i < count; i++)
        {
            queue.BeginStep().Invoke();
            queue.EndStep(order[^1]);
        }
    }
}
