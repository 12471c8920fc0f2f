using System.Text.Json.Nodes;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.StatusUpdates;

/// <summary>Tests the controller with an API server whose writes are slow, throttled or not confirmed.</summary>
[Slow]
public sealed class SlowWriteTests(EmbeddedApiServerFixture api)
{
    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Fact]
    public Task Service_gets_an_IP_if_every_write_takes_three_seconds() =>
        VerifyAllocationAsync(InterceptingHandler.Delay(TimeSpan.FromSeconds(3)));

    [Fact]
    public Task Service_gets_an_IP_if_a_write_takes_longer_than_the_term() =>
        VerifyAllocationAsync(InterceptingHandler.Delay(TimeSpan.FromSeconds(12), includesLeases: false));

    [Fact]
    public Task Service_gets_an_IP_if_writes_are_throttled() =>
        VerifyAllocationAsync(InterceptingHandler.ThrottleFirstWrites());

    [Fact]
    public Task Service_gets_an_IP_if_responses_are_lost() =>
        VerifyAllocationAsync(InterceptingHandler.LoseFirstResponses());

    [Fact]
    public async Task New_leader_removes_the_duplicate_IP_from_a_late_write()
    {
        var isSent = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var mayArrive = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var isApplied = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var harness = await ControllerHarness.CreateAsync(api);
        var server = await api.GetServerAsync();
        await harness.CreatePoolAsync("first", "10.89.0.200/32");
        await harness.CreateServiceAsync("late");
        harness.StartController(InterceptingHandler.CreateClient(server, HoldFirstAssignmentAsync), "old", null);
        await isSent.Task.WaitAsync(Cancellation);

        // The new leader assigns the same IP to another Service, and cannot change the Service of the late write.
        await harness.CreateServiceAsync("early", null, ("metallb.io/loadBalancerIPs", "10.89.0.200"));
        harness.StartController(InterceptingHandler.CreateClient(server, HoldWritesToLateAsync), "new", null);
        await harness.WaitForIpsAsync("early", "10.89.0.200");
        mayArrive.SetResult();

        Assert.True(await isApplied.Task.WaitAsync(Cancellation));
        await harness.WaitForEventAsync("late", "ClearAssignment");
        await harness.WaitForIpsAsync("late");
        await harness.WaitForIpsAsync("early", "10.89.0.200");

        // After its first assignment, no other write of the old leader arrives, so it loses the Lease.
        async Task<HttpResponseMessage> HoldFirstAssignmentAsync(
            HttpRequestMessage request, Func<Task<HttpResponseMessage>> forward, CancellationToken cancellationToken)
        {
            if (isSent.Task.IsCompleted)
                throw new HttpRequestException("no route to host");
            if (!IsForLateService(request))
                return await forward();
            isSent.SetResult();
            await mayArrive.Task.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            try
            {
                var response = await forward();
                isApplied.SetResult(response.IsSuccessStatusCode);
                return response;
            }
            finally
            {
                isApplied.TrySetResult(false);
            }
        }

        async Task<HttpResponseMessage> HoldWritesToLateAsync(
            HttpRequestMessage request, Func<Task<HttpResponseMessage>> forward, CancellationToken cancellationToken)
        {
            if (IsForLateService(request))
                await isApplied.Task.WaitAsync(cancellationToken);
            return await forward();
        }
    }

    [Fact]
    public async Task Terminated_controller_cancels_a_slow_write_and_releases_its_Lease()
    {
        var isSent = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.200/32");
        await harness.CreateServiceAsync("late");
        var client = InterceptingHandler.CreateClient(await api.GetServerAsync(), HoldAssignmentAsync);
        var controller = harness.StartController(client, "old", null);
        await isSent.Task.WaitAsync(Cancellation);

        // Without the cancellation, the controller would stop only after the write's timeout of 30 s.
        await controller.DisposeAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(25), TimeProvider.System, Cancellation);

        var path = $"/apis/coordination.k8s.io/v1/namespaces/{harness.Namespace}/leases/clarion-controller";
        var lease = JsonNode.Parse(await harness.SendAsync(HttpMethod.Get, path, null))!;
        Assert.Empty((string?)lease["spec"]!["holderIdentity"] ?? "");

        async Task<HttpResponseMessage> HoldAssignmentAsync(
            HttpRequestMessage request, Func<Task<HttpResponseMessage>> forward, CancellationToken cancellationToken)
        {
            if (IsForLateService(request))
            {
                isSent.TrySetResult();
                await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancellationToken);
            }

            return await forward();
        }
    }

    private static bool IsForLateService(HttpRequestMessage request) =>
        request.RequestUri!.AbsolutePath.EndsWith("/services/late/status", StringComparison.Ordinal);

    private async Task VerifyAllocationAsync(WriteInterceptor intercept)
    {
        await using var harness = await ControllerHarness.CreateAsync(api);
        await harness.CreatePoolAsync("first", "10.89.0.200/31");
        await harness.CreateServiceAsync("web");

        harness.StartController(InterceptingHandler.CreateClient(await api.GetServerAsync(), intercept), "a", null);

        await harness.WaitForIpsAsync("web", "10.89.0.200");
    }
}
