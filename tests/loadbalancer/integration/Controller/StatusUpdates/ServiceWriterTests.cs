using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Controller.StatusUpdates;
using Clarion.Ipam.Outcomes;
using Clarion.Ipam.Reasons;
using Clarion.Kubernetes.LeaderElection;
using Clarion.Model.Services;
using Clarion.Primitives;
using Clarion.Testing.Clocks;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Controller.StatusUpdates;

/// <summary>Tests the writes to a Service step by step, with a manual clock.</summary>
public sealed class ServiceWriterTests
{
    private const string LeaseNotFoundJson =
        """{"message":"none","reason":"NotFound","details":{"kind":"leases"},"code":404}""";

    private const string LeaseJson = """
        {"metadata":{"namespace":"t","name":"lease","resourceVersion":"1"},"spec":{"holderIdentity":"us"}}
        """;

    private static readonly ServiceName Name = new("shop", "web");

    private static readonly AllocationOutcome Outcome =
        new(Name, AddressPair.None, null, AllocationReason.PoolExhausted, "");

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>
    /// An informer subscription coalesces a deletion and the following creation into one change, so the writer sees
    /// only a new UID.
    /// </summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Recreated_Service_is_written_immediately_without_a_warning_about_another_controller(
        bool isFirstWriteDone)
    {
        var time = new ManualTime();
        var logs = new TestLogs();
        using var server = new ScriptedServer();
        server.Then(404, LeaseNotFoundJson).Then(201, LeaseJson)
            .Then(200, CreateWriteResponse("old", "2")).Then(200, CreateWriteResponse("new", "5")).Then(200, LeaseJson);
        await using var client = server.CreateClient(time);
        using var writeCompleted = new SemaphoreSlim(0);
        using var stopSource = CancellationTokenSource.CreateLinkedTokenSource(Cancellation);
        var elector = new LeaderElector(
            client, new LeaderElectionOptions(new Api.Meta.ObjectKey("t", "lease"), "us"), time, logs);
        var writer = new ServiceWriter(
            new LeaderClient(client, elector, Cancellation),
            new(new(client, new EventSource() { Component = "test" }, time, logs), logs), time,
            () => writeCompleted.Release(), logs);
        var becameLeader = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var electorTask = elector.RunAsync(token =>
        {
            becameLeader.SetResult();
            return writer.RunAsync(token);
        }, stopSource.Token);
        await becameLeader.Task.WaitAsync(Cancellation);
        void Deliver(Service service)
        {
            writer.OnServiceUpdated(Name, service);
            writer.SetDesired(Outcome);
            writer.ProcessQueue(Instant.Now(time));
        }

        Deliver(CreateService("old", "1"));
        await writeCompleted.WaitAsync(Cancellation);
        if (isFirstWriteDone)
            writer.ProcessQueue(Instant.Now(time));
        Deliver(CreateService("new", "4"));

        Assert.Empty(logs.Warnings);
        Assert.Null(writer.NextDeadline);
        await writeCompleted.WaitAsync(Cancellation);
        Assert.Equal(2, server.Requests.Count(request => request.StartsWith("PATCH", StringComparison.Ordinal)));
        await stopSource.CancelAsync();
        await electorTask;
    }

    private static Service CreateService(string uid, string version) => new()
    {
        Metadata = new Api.Meta.ObjectMeta
        {
            Namespace = Name.Namespace, Name = Name.Name, Uid = uid, ResourceVersion = version,
        },
    };

    private static string CreateWriteResponse(string uid, string version)
    {
        var status = new ServiceStatus { Conditions = [DesiredServiceStatus.FromOutcome(Outcome).Condition!] };
        return JsonSerializer.Serialize(CreateService(uid, version) with { Status = status }, Kinds.Service.Json);
    }
}
