using System.Text.Json.Serialization.Metadata;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Schemas;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>Provides the schemas of the objects that a tenant can create.</summary>
internal static class TenantSchemas
{
    private static readonly SchemaNode Text = new() { Type = SchemaType.String };
    private static readonly SchemaNode Name = Text with { MinLength = 1, MaxLength = 253 };

    /// <summary>The fields without which an Ingress is invalid or is not served.</summary>
    private static readonly string[] RequiredIngressFields = ["ingressClassName", "paths", "pathType", "backend"];

    private static readonly SchemaNode Policies = ReadPolicies();

    private static readonly SchemaNode Ingresses =
        CreateList(DescribeIngressField("spec", RoutingApiJson.Default.IngressSpec.Type));

    private static readonly Lazy<SchemaNode> LazyTenant = new(ReadTenant);

    /// <summary>The schema of a whole tenant, which has a list of objects for each kind.</summary>
    public static SchemaNode Tenant => LazyTenant.Value;

    /// <summary>Returns the schema of a list of objects. Only Gateway API's resources need downloaded CRDs.</summary>
    public static SchemaNode GetList(string kind) => kind switch
    {
        "Ingress" => Ingresses,
        "TrafficPolicy" => Policies,
        _ => Tenant.Fields[kind],
    };

    /// <summary>Returns the paths of all scalars and maps in a schema.</summary>
    public static IEnumerable<string> GetLeaves(string path, SchemaNode schema) => schema.Type switch
    {
        SchemaType.Array => GetLeaves(path, schema.Items!),
        SchemaType.Object => schema.Fields.SelectMany(field => GetLeaves($"{path}.{field.Key}", field.Value)),
        _ => [path],
    };

    private static SchemaNode ReadPolicies()
    {
        var policy = CustomResources.ReadDocuments().Select(document => document["spec"]!)
            .Single(spec => (string?)spec["names"]!["kind"] == Kinds.TrafficPolicy.Kind);
        var schema = SchemaReader.Read(policy["versions"]![0]!["schema"]!["openAPIV3Schema"]!.AsObject());
        return CreateList(schema.Fields["spec"]);
    }

    private static SchemaNode ReadTenant()
    {
        var crds = GatewayCrds.Read("experimental");
        return CreateObject(
            Read(Kinds.Gateway), Read(Kinds.ListenerSet), Read(Kinds.HttpRoute), Read(Kinds.GrpcRoute),
            Read(Kinds.TlsRoute), Read(Kinds.TcpRoute), Read(Kinds.UdpRoute), Read(Kinds.BackendTlsPolicy),
            Read(Kinds.ReferenceGrant), (Kinds.TrafficPolicy.Kind, Policies), (Kinds.Ingress.Kind, Ingresses));

        (string, SchemaNode) Read<T>(ObjectKind<T> kind)
            where T : class, IObject => (kind.Kind, CreateList(crds[(kind.ApiVersion, kind.Plural)].Fields["spec"]));
    }

    private static SchemaNode CreateList(SchemaNode spec)
    {
        var annotations = new SchemaNode { Type = SchemaType.Map, Items = Text with { MaxLength = 200_000 } };
        var metadata = CreateObject(
            ("name", Name), ("namespace", Name), ("creationTimestamp", Name), ("annotations", annotations));
        return new SchemaNode { Type = SchemaType.Array, Items = CreateObject(("metadata", metadata), ("spec", spec)) };
    }

    private static SchemaNode CreateObject(params (string Name, SchemaNode Schema)[] fields) => new()
    {
        Type = SchemaType.Object,
        Fields = fields.ToDictionary(),
        Required = [.. fields.Select(field => field.Name)],
    };

    /// <summary>
    /// Ingress has no CRD, so its schema is derived from the fields that Clarion decodes. The API server limits neither
    /// the lists of an Ingress nor the length of a path.
    /// </summary>
    private static SchemaNode DescribeIngressField(string name, Type type)
    {
        if (type == typeof(string))
            return name == "path" ? Text : Name;
        if (type == typeof(int?))
            return new SchemaNode { Type = SchemaType.Integer, Minimum = 1, Maximum = ushort.MaxValue };
        var json = RoutingApiJson.Default.GetTypeInfo(type)!;
        if (json.Kind == JsonTypeInfoKind.Enumerable)
            return new SchemaNode { Type = SchemaType.Array, Items = DescribeIngressField(name, json.ElementType!) };
        var schema = CreateObject(
            [.. json.Properties.Select(field => (field.Name, DescribeIngressField(field.Name, field.PropertyType)))]);
        return schema with { Required = [.. schema.Required.Intersect(RequiredIngressFields)] };
    }
}
