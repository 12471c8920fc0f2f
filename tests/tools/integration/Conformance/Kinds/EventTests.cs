using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Kinds;

public abstract class EventTests(ServerFixture server) : ConformanceTest(server)
{
    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : EventTests(server);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : EventTests(server);

    [Fact]
    public async Task Core_Event_is_readable_through_the_events_API_group()
    {
        await CreateEventAsync("s1.1", "s1");
        var response = (await Api.GetAsync($"/apis/events.k8s.io/v1/namespaces/{Namespace}/events/s1.1")).AssertStatus(
            200);
        Assert.Equal(("IP assigned", "3"), (response.GetText("note"), response.GetText("deprecatedCount")));
        Assert.Equal("s1", response.GetText("regarding", "name"));
        Assert.Equal("events.k8s.io/v1", response.GetText("apiVersion"));
        Assert.Null(response.GetText("message"));
    }

    [Theory]
    [InlineData("involvedObject.name=s1", "s1.1")]
    [InlineData("involvedObject.kind=Service,involvedObject.namespace={0},involvedObject.name=s2", "s2.1")]
    [InlineData("involvedObject.uid=u-s2", "s2.1")]
    [InlineData("reason=Assigned", "s1.1 s2.1")]
    [InlineData("type=Warning", "")]
    public async Task Events_are_filtered_by_field_selector(string selector, string expected)
    {
        await CreateEventAsync("s1.1", "s1");
        await CreateEventAsync("s2.1", "s2");
        var fields = Uri.EscapeDataString(string.Format(null, selector, Namespace));
        var response = (await Api.GetAsync($"{Events}?fieldSelector={fields}")).AssertStatus(200);
        Assert.Equal(
            expected,
            string.Join(' ', response.Body["items"]!.AsArray().Select(item => item.GetText("metadata", "name"))));
    }

    [Fact]
    public async Task Patch_updates_the_count_of_an_Event()
    {
        await CreateEventAsync("s1.1", "s1");
        var response = (await Api.PatchAsync($"{Events}/s1.1", RawApi.MergePatch, """{"count":4}""")).AssertStatus(200);
        Assert.Equal("4", response.GetText("count"));
    }

    [Fact]
    public async Task Unset_Event_fields_are_returned_empty()
    {
        var response = (await Api.PostAsync(Events, $$$"""
            {"metadata":{"name":"e"},"involvedObject":{"kind":"Service","namespace":"{{{Namespace}}}","name":"s"}}
            """)).AssertStatus(201);
        Assert.Equal("{}", response.GetText("source"));
        Assert.Equal(("", ""), (response.GetText("reportingComponent"), response.GetText("reportingInstance")));
        Assert.True(response.Body.AsObject().TryGetPropertyValue("eventTime", out var time) && time is null);
    }

    [Fact]
    public async Task Event_is_rejected_when_its_object_is_in_another_namespace()
    {
        var response = (await Api.PostAsync(
            Events, """{"metadata":{"name":"e"},"involvedObject":{"namespace":"other","name":"s"}}"""))
            .AssertFailure(422, "Invalid");
        Assert.Contains("does not match event.namespace", response.GetText("message"), StringComparison.Ordinal);
    }

    private async Task CreateEventAsync(string name, string serviceName) => (await Api.PostAsync(Events, $$$"""
        {"metadata":{"name":"{{{name}}}"},"reason":"Assigned","message":"IP assigned","type":"Normal","count":3,
         "involvedObject":{"apiVersion":"v1","kind":"Service","namespace":"{{{Namespace}}}","name":"{{{serviceName}}}",
                           "uid":"u-{{{serviceName}}}"},
         "firstTimestamp":"2026-11-21T08:00:00Z","lastTimestamp":"2026-11-21T09:00:00Z",
         "source":{"component":"clarion"}}
        """)).AssertStatus(201);
}
