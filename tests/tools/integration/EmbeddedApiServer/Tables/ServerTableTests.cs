using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Http;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.EmbeddedApiServer.Tables;
using Clarion.Schemas;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Tables;

public sealed class ServerTableTests
{
    private static readonly DateTimeOffset Now = new(2026, 11, 21, 10, 0, 0, TimeSpan.Zero);
    private static readonly TableRequest Request = new("meta.k8s.io/v1", IncludedObject.Metadata);

    [Theory]
    [InlineData(
        "services",
        """{"spec":{"type":"ClusterIP","clusterIP":"10.0.0.1","ports":[{"port":80,"protocol":"TCP"}]}}""",
        """["x","ClusterIP","10.0.0.1","<none>","80/TCP","60m","<none>"]""")]
    [InlineData(
        "services",
        """
        {"spec":{"type":"LoadBalancer","clusterIP":"10.0.0.1","selector":{"b":"2","a":"1"},
         "ports":[{"port":80,"protocol":"TCP","nodePort":32318},{"port":81,"protocol":"UDP","nodePort":31947}]},
         "status":{"loadBalancer":{"ingress":[{"ip":"192.0.2.9"},{"ip":"192.0.2.10"}]}}}
        """,
        """["x","LoadBalancer","10.0.0.1","192.0.2.10,192.0.2.9","80:32318/TCP,81:31947/UDP","60m","a=1,b=2"]""")]
    [InlineData(
        "services", """{"spec":{"type":"LoadBalancer","clusterIP":"10.0.0.1"}}""",
        """["x","LoadBalancer","10.0.0.1","<pending>","<none>","60m","<none>"]""")]
    [InlineData(
        "services", """{"spec":{"type":"ExternalName","externalName":"a.b"}}""",
        """["x","ExternalName","<none>","a.b","<none>","60m","<none>"]""")]
    [InlineData(
        "nodes",
        """
        {"metadata":{"labels":{"node-role.kubernetes.io/worker":"","node-role.kubernetes.io/control-plane":""}},
         "spec":{"unschedulable":true},
         "status":{"conditions":[{"type":"Ready","status":"True"}],"nodeInfo":{"kubeletVersion":"v1"},
          "addresses":[{"type":"InternalIP","address":"10.0.0.1"},{"type":"InternalIP","address":"fd00::1"}]}}
        """,
        """
        ["x","Ready,SchedulingDisabled","control-plane,worker","60m","v1",
         "10.0.0.1","<none>","<unknown>","<unknown>","<unknown>"]
        """)]
    [InlineData("namespaces", """{"status":{"phase":"Active"}}""", """["x","Active","60m"]""")]
    [InlineData("configmaps", """{"data":{"a":"1"},"binaryData":{"b":""}}""", """["x",2,"60m"]""")]
    [InlineData("secrets", """{"type":"Opaque","data":{"a":""}}""", """["x","Opaque",1,"60m"]""")]
    [InlineData(
        "pods",
        """{"spec":{"containers":[{}],"nodeName":"n1"},"status":{"phase":"Pending"}}""",
        """["x","0/1","Pending","0","60m","<none>","n1","<none>","<none>"]""")]
    [InlineData(
        "events",
        """
        {"type":"Warning","reason":"R","message":"m","count":3,"involvedObject":{"kind":"Service","name":"s1"},
         "source":{"component":"c","host":"h"},
         "firstTimestamp":"2026-11-21T09:00:00Z","lastTimestamp":"2026-11-21T09:59:00Z"}
        """,
        """["60s","Warning","R","service/s1","","c, h","m","60m",3,"x"]""")]
    public void Cells_of_core_resources_match_kube_apiserver(string plural, string value, string cells) =>
        JsonAssert.Equal(cells, GetCells(ServedKinds.Find("", "v1", plural)!, value));

    [Theory]
    [InlineData("discovery.k8s.io", "v1", "endpointslices",
        """
        {"addressType":"IPv4","ports":[{"port":80}],
         "endpoints":[{"addresses":["a","b","c","d"]},{"addresses":["e"]}]}
        """,
        """["x","IPv4","80","a,b,c + 2 more...","60m"]""")]
    [InlineData("discovery.k8s.io", "v1", "endpointslices",
        """{"addressType":"IPv6"}""", """["x","IPv6","<unset>","<unset>","60m"]""")]
    [InlineData("coordination.k8s.io", "v1", "leases", """{"spec":{"holderIdentity":"a"}}""", """["x","a","60m"]""")]
    [InlineData("metallb.io", "v1beta1", "ipaddresspools",
        """{"spec":{"addresses":["10.0.0.0/24"],"autoAssign":true}}""", """["x",true,null,"[\"10.0.0.0/24\"]"]""")]
    [InlineData("metallb.io", "v1beta1", "configurationstates",
        """{"status":{"result":"Valid"}}""", """["x","Valid",null,"60m"]""")]
    [InlineData("metallb.io", "v1beta1", "bfdprofiles",
        """{"spec":{"passiveMode":true,"detectMultiplier":3}}""", """["x",true,null,null,3]""")]
    public void Cells_of_other_API_groups_match_kube_apiserver(
        string group, string version, string plural, string value, string cells) =>
        JsonAssert.Equal(cells, GetCells(ServedKinds.Find(group, version, plural)!, value));

    [Fact]
    public void Wide_only_columns_have_priority_1()
    {
        var table = ServerTable.FromList(CoreKinds.Service, [], [], Request, Now);
        var columns = table["columnDefinitions"]!.AsArray();
        Assert.Equal(
            ["Name", "Type", "Cluster-IP", "External-IP", "Port(s)", "Age", "Selector"],
            columns.Select(column => (string)column!["name"]!));
        Assert.Equal([0, 0, 0, 0, 0, 0, 1], columns.Select(column => (int)column!["priority"]!));
        Assert.Equal("name", (string)columns[0]!["format"]!);
    }

    [Fact]
    public void CRD_printer_columns_use_only_simple_field_paths() =>
        Assert.All(CustomDefinitions.All.SelectMany(definition => definition.Columns), column =>
            Assert.Matches(@"^(\.[A-Za-z]+)+$", (string)column!["jsonPath"]!));

    [Fact]
    public void Only_the_first_watch_event_has_column_definitions()
    {
        var value = ParseWithMetadata("{}");
        Assert.NotNull(ServerTable.FromWatchEvent(CoreKinds.Lease, value, true, Request, Now)["columnDefinitions"]);
        Assert.Null(ServerTable.FromWatchEvent(CoreKinds.Lease, value, false, Request, Now)["columnDefinitions"]);
    }

    [Fact]
    public void Bookmark_becomes_a_row_of_empty_cells()
    {
        var bookmark = JsonNode.Parse("""
            {"kind":"Lease","apiVersion":"v1",
             "metadata":{"resourceVersion":"7","annotations":{"k8s.io/initial-events-end":"true"}}}
            """)!.AsObject();
        var table = ServerTable.FromBookmark(CoreKinds.Lease, bookmark, false, Request);
        Assert.Equal("""["","",""]""", table["rows"]![0]!["cells"]!.ToJsonString());
        Assert.Equal("7", (string?)table["metadata"]!["resourceVersion"]);
        Assert.Equal(
            "true", (string?)table["rows"]![0]!["object"]!["metadata"]!["annotations"]!["k8s.io/initial-events-end"]);
    }

    [Theory]
    [InlineData(
        "Metadata",
        """
        {"kind":"PartialObjectMetadata","apiVersion":"meta.k8s.io/v1",
         "metadata":{"name":"x","creationTimestamp":"2026-11-21T09:00:00Z"}}
        """)]
    [InlineData("Object", """{"data":{"a":"1"},"metadata":{"name":"x","creationTimestamp":"2026-11-21T09:00:00Z"}}""")]
    [InlineData("None", "null")]
    public void Rows_honor_includeObject(string include, string expected)
    {
        Assert.True(ResponseFormat.Parse("application/json;as=Table;v=v1;g=meta.k8s.io,application/json", include)
            .TryGetValue(out var format, out _));
        var table = ServerTable.FromObject(
            CoreKinds.ConfigMap, ParseWithMetadata("""{"data":{"a":"1"}}"""), format.Table!, Now);
        JsonAssert.Equal(expected, table["rows"]![0]!["object"]);
    }

    [Theory]
    [InlineData("", null)]
    [InlineData("application/json", null)]
    [InlineData("application/json,application/json;as=Table;v=v1;g=meta.k8s.io", null)]
    [InlineData("application/json;as=Table;v=v1;g=meta.k8s.io,application/json", "meta.k8s.io/v1")]
    [InlineData("application/json;as=Table;v=v1beta1;g=meta.k8s.io", "meta.k8s.io/v1beta1")]
    [InlineData("application/vnd.kubernetes.protobuf,application/json;as=Table;g=meta.k8s.io;v=v1", "meta.k8s.io/v1")]
    public void First_supported_media_type_in_the_Accept_header_is_used(string accept, string? version)
    {
        Assert.True(ResponseFormat.Parse(accept, "").TryGetValue(out var format, out _));
        Assert.Equal(version, format.Table?.ApiVersion);
    }

    [Fact]
    public void Invalid_includeObject_is_rejected()
    {
        Assert.False(
            ResponseFormat.Parse("application/json;as=Table;v=v1;g=meta.k8s.io", "x").TryGetValue(
                out _, out var failure));
        Assert.Equal(
            "Unable to convert to Table as requested: includeObject: Invalid value: \"x\": must be 'Metadata', "
            + "'Object', 'None', or empty",
            failure.Message);
    }

    private static JsonNode? GetCells(ServedKind kind, string value) =>
        ServerTable.FromObject(kind, ParseWithMetadata(value), Request, Now)["rows"]![0]!["cells"];

    private static JsonObject ParseWithMetadata(string value)
    {
        var parsed = JsonNode.Parse(value)!.AsObject();
        var metadata = parsed.GetOrAddObject("metadata");
        metadata["name"] = "x";
        metadata["creationTimestamp"] = "2026-11-21T09:00:00Z";
        return parsed;
    }
}
