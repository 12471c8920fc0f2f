using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Discovery;
using Clarion.Api.Meta;
using Clarion.GatewayController.Certificates;
using Clarion.Testing.Clocks;
using Clarion.Translation;
using Clarion.Translation.Inputs;
using Clarion.Translation.Views;

namespace Clarion.Tests.Integration.Support;

/// <summary>Responds like a gateway controller, by running the real translation on the recorded objects.</summary>
internal sealed class RecordedGatewayController(IReadOnlyList<JsonObject> objects) : IObjectSource
{
    public ObjectContent FindOpaqueTlsSecret(ObjectKey key) => ObjectContent.NotFound;

    /// <param name="pod">The recorded pod, whose arguments are the controller's options.</param>
    public JsonObject CreateView(JsonObject pod, ServedQuery query)
    {
        var arguments = pod["spec"]?["containers"]?[0]?["args"]?.AsArray().Select(item => (string)item!).ToList() ?? [];
        var servesIngress = arguments.Contains("--ingress");
        var loader = new InputLoader(this, CertificateReader.Parser, (string)pod["metadata"]!["namespace"]!)
        {
            LastValid = ReadPreviousSecrets(),
        };
        var loaded = loader.Load();
        var input = TrustOptions.Read(arguments)!.ApplyTo(loaded) with
        {
            Ingress = servesIngress ? loaded.Ingress : IngressObjects.Empty,
            FindProxyPort = (_, port) => port,
            FindServiceWriteError = _ => (string?)pod["writeError"],
            Now = new ManualTime().GetUtcNow(),
            DefaultLoadBalancerClass = FindOption("--default-lb-class="),
        };
        var view = ServedViewBuilder.Build(input, Translator.Translate(input), query) with
        {
            IsLeader = true,
            ServesIngress = servesIngress,
        };
        return JsonSerializer.SerializeToNode(view, ServedJson.Default.ServedView)!.AsObject();

        string? FindOption(string prefix) =>
            arguments.Find(argument => argument.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];
    }

    /// <summary>Most recorded objects have no API group, so a TrafficPolicy is always Clarion's.</summary>
    public IEnumerable<T> List<T>(ObjectKind<T> kind)
        where T : class, IObject =>
    [
        .. from item in objects
           where (string)item["kind"]! == kind.Kind
           where kind.Kind != Kinds.TrafficPolicy.Kind || kind.Group == Kinds.TrafficPolicy.Group
           select item.Deserialize(kind.Json)!,
    ];

    public T? Find<T>(ObjectKind<T> kind, ObjectKey key)
        where T : class, IObject => List(kind).FirstOrDefault(item => item.Metadata.Key == key);

    public ObjectContent FindSecretContent(ObjectKey key) =>
        Find(Kinds.Secret, key) is { } secret ? ObjectContent.FromSecret(secret) : ObjectContent.NotFound;

    public ObjectContent FindConfigMapContent(ObjectKey key) =>
        Find(Kinds.ConfigMap, key) is { } map ? ObjectContent.FromConfigMap(map) : ObjectContent.NotFound;

    public IEnumerable<EndpointSlice> GetEndpointSlices(ObjectKey service) => List(Kinds.EndpointSlice).Where(slice =>
        slice.Metadata.Namespace == service.Namespace
        && slice.Metadata.Labels?.GetValueOrDefault(EndpointSlice.ServiceNameLabel) == service.Name);

    /// <summary>Reads the optional field "previous" of each TLS Secret, which is the Secret before an edit.</summary>
    private LastValidCertificates ReadPreviousSecrets()
    {
        var source = new RecordedGatewayController([.. objects.Select(item => item["previous"]).OfType<JsonObject>()]);
        var loader = new InputLoader(source, CertificateReader.Parser, "");
        foreach (var secret in source.List(Kinds.Secret))
            loader.Load().FindTlsSecret(secret.Metadata.Key);
        return loader.LastValid;
    }
}
