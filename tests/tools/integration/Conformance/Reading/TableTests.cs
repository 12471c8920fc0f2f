using System.Text.Json.Nodes;
using Clarion.Tests.Integration.Conformance.Wire;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Conformance.Reading;

/// <summary>Tests server-side tables, which <c>kubectl get</c> prints.</summary>
public abstract class TableTests(ServerFixture server) : ConformanceTest(server)
{
    private const string TableMediaTypes = "application/json;as=Table;v=v1;g=meta.k8s.io,"
        + "application/json;as=Table;v=v1beta1;g=meta.k8s.io,application/json";

    public sealed class OnEmbeddedApiServer(EmbeddedApiServerFixture server) : TableTests(server);

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture server) : TableTests(server);

    [Fact]
    public async Task Service_table_has_seven_columns()
    {
        await CreateServiceAsync("s", """{"selector":{"a":"b"},"ports":[{"port":80}]}""");
        var response = (await Api.GetAsync(Services, TableMediaTypes)).AssertStatus(200);
        Assert.Equal("application/json", response.ContentType);
        Assert.Equal(("Table", "meta.k8s.io/v1"), (response.GetText("kind"), response.GetText("apiVersion")));
        var columns = response.Body["columnDefinitions"]!.AsArray();
        Assert.Equal(
            ["Name 0", "Type 0", "Cluster-IP 0", "External-IP 0", "Port(s) 0", "Age 0", "Selector 1"],
            columns.Select(column => $"{column.GetText("name")} {column.GetText("priority")}"));
        Assert.Equal(("string", "name"), (columns[0].GetText("type"), columns[0].GetText("format")));
        var row = Assert.Single(response.Body["rows"]!.AsArray());
        Assert.Equal(
            ("s", "ClusterIP", "<none>", "80/TCP", "a=b"),
            (GetCell(row, 0), GetCell(row, 1), GetCell(row, 3), GetCell(row, 4), GetCell(row, 6)));
        Assert.Matches(@"^\d+s$", GetCell(row, 5));
        Assert.Equal(
            ("PartialObjectMetadata", "meta.k8s.io/v1", "s"),
            (row.GetText("object", "kind"), row.GetText("object", "apiVersion"),
                row.GetText("object", "metadata", "name")));
        Assert.Null(row.GetText("object", "spec"));
    }

    [Fact]
    public async Task Table_rows_honor_includeObject()
    {
        await CreateServiceAsync("s", """{"ports":[{"port":80}]}""");
        var withObject = await Api.GetAsync($"{Services}/s?includeObject=Object", TableMediaTypes);
        Assert.Equal("80", withObject.AssertStatus(200).GetText("rows", "0", "object", "spec", "ports", "0", "port"));
        var withoutObject = (await Api.GetAsync($"{Services}?includeObject=None", TableMediaTypes)).AssertStatus(200);
        Assert.Null(withoutObject.GetText("rows", "0", "object"));
        (await Api.GetAsync($"{Services}?includeObject=x", TableMediaTypes)).AssertFailure(400, "BadRequest");
    }

    [Fact]
    public async Task Custom_resource_table_has_the_printer_columns_of_the_CRD()
    {
        await CreatePoolAsync("p");
        var response = (await Api.GetAsync($"{Pools}/p", TableMediaTypes)).AssertStatus(200);
        Assert.Equal(
            ["Name", "Auto Assign", "Avoid Buggy IPs", "Addresses"],
            response.Body["columnDefinitions"]!.AsArray().Select(column => column.GetText("name")));
        Assert.Equal("""["p",true,false,"[\"192.0.2.0/24\"]"]""", GetCellsJson(response.Body["rows"]![0]));
    }

    [Fact]
    public async Task Table_request_for_a_missing_object_returns_a_Status() =>
        (await Api.GetAsync($"{Services}/absent", TableMediaTypes)).AssertFailure(404, "NotFound");

    [Fact]
    public async Task Table_watch_includes_column_definitions_only_in_the_first_event()
    {
        var version = (await Api.GetAsync(Services)).AssertStatus(200).GetText("metadata", "resourceVersion");
        using var watch = await Api.WatchAsync($"{Services}?watch=true&resourceVersion={version}", TableMediaTypes);
        var created = await CreateServiceAsync("s", """{"ports":[{"port":80}]}""");
        (await Api.PatchAsync($"{Services}/s", RawApi.MergePatch, """{"metadata":{"labels":{"a":"1"}}}"""))
            .AssertStatus(200);
        var events = await watch.NextAsync(2);
        Assert.Equal(["ADDED", "MODIFIED"], events.Select(item => item.Type));
        Assert.All(events, item => Assert.Equal("Table", item.GetText("kind")));
        Assert.Equal(7, events[0].Object["columnDefinitions"]!.AsArray().Count);
        Assert.Null(events[1].GetText("columnDefinitions"));
        Assert.Equal("s", GetCell(Assert.Single(events[0].Object["rows"]!.AsArray()), 0));
        Assert.Equal(
            created.GetText("metadata", "resourceVersion"), events[0].GetText("metadata", "resourceVersion"));
    }

    [Fact]
    public async Task Table_supports_pagination()
    {
        foreach (var name in (string[])["a", "b", "c"])
            await CreateConfigMapAsync(name);
        var firstPage = (await Api.GetAsync($"{ConfigMaps}?limit=2", TableMediaTypes)).AssertStatus(200);
        Assert.Equal(2, firstPage.Body["rows"]!.AsArray().Count);
        Assert.Equal("1", firstPage.GetText("metadata", "remainingItemCount"));
        var token = Uri.EscapeDataString(firstPage.GetText("metadata", "continue")!);
        var secondPage = (await Api.GetAsync($"{ConfigMaps}?limit=2&continue={token}", TableMediaTypes)).AssertStatus(
            200);
        Assert.Equal("c", GetCell(Assert.Single(secondPage.Body["rows"]!.AsArray()), 0));
    }

    private static string? GetCell(JsonNode? row, int column) => row!["cells"]![column].GetText();

    private static string GetCellsJson(JsonNode? row) => row!["cells"]!.ToJsonString(new()
    {
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    });
}
