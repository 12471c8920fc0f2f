using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Protobuf;

namespace Clarion.Tests.Integration.EmbeddedApiServer.Protobuf;

public sealed class ProtobufBodyTests
{
    [Fact]
    public void Service_is_decoded_with_named_and_numeric_target_ports()
    {
        var namedPort = new ProtobufWriter().AddText(1, "http").AddText(2, "TCP").AddNumber(3, 80)
            .AddMessage(4, new ProtobufWriter().AddNumber(1, 1).AddNumber(2, 0).AddText(3, "web")).AddNumber(5, 0);
        var numericPort = new ProtobufWriter().AddText(1, "b").AddNumber(3, 81)
            .AddMessage(4, new ProtobufWriter().AddNumber(1, 0).AddNumber(2, 8081).AddText(3, "")).AddNumber(5, 30001);
        var spec =
            new ProtobufWriter().AddMessage(1, namedPort).AddMessage(1, numericPort).AddMapEntry(2, "app", "web")
                .AddText(3, "")
            .AddText(4, "LoadBalancer").AddNumber(20, 0).AddNumber(13, 0);
        var service =
            new ProtobufWriter().AddMessage(1, CreateMetadata("s").AddMapEntry(11, "app", "web")).AddMessage(2, spec)
            .AddMessage(3, new ProtobufWriter().AddMessage(1, new ProtobufWriter()));
        JsonAssert.Equal(
            """
            {"kind":"Service","apiVersion":"v1","metadata":{"name":"s","labels":{"app":"web"}},
             "spec":{"ports":[
              {"name":"http","protocol":"TCP","port":80,"targetPort":"web"},
              {"name":"b","port":81,"targetPort":8081,"nodePort":30001}],
              "selector":{"app":"web"},"type":"LoadBalancer","allocateLoadBalancerNodePorts":false},
             "status":{"loadBalancer":{}}}
            """,
            Decode("v1", "Service", service));
    }

    [Fact]
    public void Secret_data_is_decoded_to_base64() => JsonAssert.Equal(
        """{"kind":"Secret","apiVersion":"v1","metadata":{"name":"s"},"data":{"k":"AP8="},"type":"Opaque"}""",
        Decode("v1", "Secret", new ProtobufWriter().AddMessage(1, CreateMetadata("s"))
            .AddMessage(2, new ProtobufWriter().AddText(1, "k").AddBytes(2, [0, 255])).AddText(3, "Opaque")));

    [Fact]
    public void Namespace_is_decoded_without_its_empty_fields() => JsonAssert.Equal(
        """{"kind":"Namespace","apiVersion":"v1","metadata":{"name":"n"},"spec":{},"status":{}}""",
        Decode("v1", "Namespace", new ProtobufWriter().AddMessage(1, CreateMetadata("n"))
            .AddMessage(2, new ProtobufWriter()).AddMessage(3, new ProtobufWriter().AddText(1, ""))));

    [Fact]
    public void TokenRequest_and_DeleteOptions_are_decoded()
    {
        JsonAssert.Equal(
            """
            {"kind":"TokenRequest","apiVersion":"authentication.k8s.io/v1",
             "spec":{"audiences":["a","b"],"expirationSeconds":600}}
            """,
            Decode("authentication.k8s.io/v1", "TokenRequest", new ProtobufWriter()
                .AddMessage(2, new ProtobufWriter().AddText(1, "a").AddText(1, "b").AddNumber(4, 600))));
        JsonAssert.Equal(
            """
            {"kind":"DeleteOptions","apiVersion":"v1","gracePeriodSeconds":0,"preconditions":{"uid":"u"},
             "propagationPolicy":"Background"}
            """,
            Decode("v1", "DeleteOptions", new ProtobufWriter().AddNumber(1, 0)
                .AddMessage(2, new ProtobufWriter().AddText(1, "u")).AddText(4, "Background")));
    }

    [Theory]
    [InlineData("Pod")]
    [InlineData("Nothing")]
    [InlineData("")]
    public void Unsupported_kind_is_rejected_with_an_error_that_names_the_kind(string kind)
    {
        Assert.False(
            ProtobufBody.TryDecode(
                ProtobufWriter.CreateEnvelope("v1", kind, new ProtobufWriter()), out _, out var error));
        Assert.Equal($"protobuf is not supported for kind {kind}; send JSON", error);
    }

    [Fact]
    public void Unknown_fields_are_skipped() => JsonAssert.Equal(
        """{"kind":"ConfigMap","apiVersion":"v1","metadata":{"name":"c"}}""",
        Decode("v1", "ConfigMap",
            new ProtobufWriter().AddNumber(99, 1).AddMessage(1, CreateMetadata("c").AddText(77, "x"))));

    [Fact]
    public void Decoder_never_throws_on_corrupted_input()
    {
        var random = new Random(20261121);
        var validBody = ProtobufWriter.CreateEnvelope("v1", "Service", new ProtobufWriter()
            .AddMessage(1, CreateMetadata("s").AddMapEntry(12, "a", "b")).AddMessage(
                2, new ProtobufWriter().AddMessage(1, new ProtobufWriter()
                .AddNumber(3, 80).AddMessage(4, new ProtobufWriter().AddNumber(2, 80)))));
        Assert.True(ProtobufBody.TryDecode(validBody, out _, out _));
        for (var i = 0; i < 20_000; i++)
        {
            var corrupted = validBody[..random.Next(validBody.Length + 1)];
            for (var changes = random.Next(4); changes > 0 && corrupted.Length > 0; changes--)
                corrupted[random.Next(corrupted.Length)] = (byte)random.Next(256);
            Assert.Equal(
                ProtobufBody.TryDecode(corrupted, out var value, out var error), value is not null && error is null);
        }
    }

    // Include empty fields, as the Go client does.
    private static ProtobufWriter CreateMetadata(string name) => new ProtobufWriter()
        .AddText(1, name).AddText(2, "").AddText(3, "").AddText(4, "")
        .AddText(5, "").AddText(6, "").AddNumber(7, 0).AddMessage(8, new ProtobufWriter());

    private static JsonObject Decode(string apiVersion, string kind, ProtobufWriter message)
    {
        var body = ProtobufWriter.CreateEnvelope(apiVersion, kind, message);
        Assert.True(ProtobufBody.TryDecode(body, out var value, out var error), error);
        return value;
    }
}
