using System.Collections.Immutable;
using System.Text.Json.Nodes;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;
using Clarion.Model.Legacy;

namespace Clarion.Tests.Unit.Model;

/// <summary>Creates Kubernetes objects for tests, as the API server would return them.</summary>
internal static class Objects
{
    public static readonly DateTimeOffset Epoch = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static IPAddressPool CreatePool(
        string name, int createdSecond, long generation, params string[] addresses) => new IPAddressPool()
    {
        Metadata = CreateMetadata(name, createdSecond, generation),
        Spec = new IPAddressPoolSpec() { Addresses = addresses },
    };

    public static L2Advertisement CreateL2Advertisement(string name, long generation, L2AdvertisementSpec spec) =>
        new L2Advertisement() { Metadata = CreateMetadata(name, 0, generation), Spec = spec };

    public static ObjectMeta CreateMetadata(string name, int createdSecond, long generation) => new()
    {
        Name = name,
        Namespace = "metallb-system",
        Uid = name,
        Generation = generation,
        CreationTimestamp = Epoch.AddSeconds(createdSecond),
    };

    /// <summary>
    /// Creates a legacy ConfigMap document from JSON, which has the same data model as the YAML in a real ConfigMap.
    /// </summary>
    public static LegacyDocument CreateLegacyDocument(string version, string json) =>
        new LegacyDocument("config", version, JsonNode.Parse(json), null);

    public static Service CreateService(ServiceSpec spec, params (string Name, string Value)[] annotations) => new()
    {
        Metadata = new ObjectMeta()
        {
            Name = "web",
            Namespace = "shop",
            Uid = "1",
            CreationTimestamp = Epoch,
            Annotations = annotations.ToImmutableDictionary(pair => pair.Name, pair => pair.Value),
        },
        Spec = spec,
    };
}
