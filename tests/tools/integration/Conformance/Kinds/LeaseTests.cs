using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Kinds;

public abstract class LeaseTests(ServerFixture server) : ConformanceTest(server)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : LeaseTests(server);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : LeaseTests(server);

    [Theory]
    [InlineData("2026-11-21T09:00:01Z")]
    [InlineData("2026-11-21T09:00:01.123Z")]
    [InlineData("2026-11-21T09:00:01.1234567Z")]
    public async Task Renew_time_is_rejected_without_exactly_six_fractional_digits(string time)
    {
        await CreateLeaseAsync();
        var response = await Api.PatchAsync(
            $"{Leases}/l", RawApi.MergePatch, $$$"""{"spec":{"renewTime":"{{{time}}}"}}""");
        response.AssertFailure(422, "Invalid");
    }

    [Fact]
    public async Task Renew_time_with_six_fractional_digits_is_preserved()
    {
        await CreateLeaseAsync();
        var response = await Api.PatchAsync(
            $"{Leases}/l", RawApi.MergePatch, """{"spec":{"renewTime":"2026-11-21T09:00:01.123456Z"}}""");
        Assert.Equal("2026-11-21T09:00:01.123456Z", response.AssertStatus(200).GetText("spec", "renewTime"));
    }

    [Fact]
    public async Task Second_of_two_concurrent_Lease_takeovers_returns_Conflict()
    {
        var lease = await CreateLeaseAsync();
        string CreateLeaseJson(string holder) => $$$"""
            {"apiVersion":"coordination.k8s.io/v1","kind":"Lease",
             "metadata":{"name":"l","resourceVersion":"{{{lease.GetText("metadata", "resourceVersion")}}}"},
             "spec":{"holderIdentity":"{{{holder}}}","leaseDurationSeconds":15,"leaseTransitions":1}}
            """;
        (await Api.PutAsync($"{Leases}/l", CreateLeaseJson("one"))).AssertStatus(200);
        (await Api.PutAsync($"{Leases}/l", CreateLeaseJson("two"))).AssertFailure(409, "Conflict");
        Assert.Equal("one", (await Api.GetAsync($"{Leases}/l")).GetText("spec", "holderIdentity"));
    }

    [Fact]
    public async Task Lease_duration_of_zero_is_rejected()
    {
        var response = (await Api.PostAsync(Leases, """{"metadata":{"name":"l"},"spec":{"leaseDurationSeconds":0}}"""))
            .AssertFailure(422, "Invalid");
        Assert.Equal("spec.leaseDurationSeconds", response.GetText("details", "causes", "0", "field"));
    }

    private async Task<RawResponse> CreateLeaseAsync() =>
        (await Api.PostAsync(Leases, """{"metadata":{"name":"l"},"spec":{"holderIdentity":"a"}}""")).AssertStatus(201);
}
