using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;
using Clarion.Api.MetalLb;

namespace Clarion.Speaker.Reporting;

/// <summary>Describes a status resource in which speakers report what they announce.</summary>
/// <param name="NamePrefix">The <c>generateName</c> prefix of the objects.</param>
/// <param name="Create">Creates an object that has only the given metadata.</param>
/// <param name="NamesField">The JSON name of the status field that holds <see cref="IServiceStatus.Names"/>.</param>
/// <param name="ToItem">Converts a name to a JSON item of that field.</param>
internal sealed record StatusKind<TStatus>(
    ObjectKind<TStatus> Kind,
    string NamePrefix,
    Func<ObjectMeta, TStatus> Create,
    string NamesField,
    Func<string, JsonNode> ToItem)
    where TStatus : class, IServiceStatus;

/// <summary>The descriptors of ServiceL2Status and ServiceBGPStatus.</summary>
internal static class StatusKinds
{
    public static readonly StatusKind<ServiceL2Status> Layer2 = new(
        Kinds.ServiceL2Status, "l2-", metadata => new ServiceL2Status() { Metadata = metadata },
        "interfaces", name => new JsonObject { ["name"] = name });

    public static readonly StatusKind<ServiceBgpStatus> Bgp = new(
        Kinds.ServiceBgpStatus, "bgp-", metadata => new ServiceBgpStatus() { Metadata = metadata },
        "peers", name => JsonValue.Create(name));
}
