using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>A Service of an old ingress controller, or the Helm values that have the same fields.</summary>
/// <param name="Path">The location of <paramref name="Spec"/>, for the report.</param>
/// <param name="Item">The Service, or null for Helm values.</param>
internal sealed record ControllerService(
    string Path, string Type, JsonObject? Spec, JsonObject? Annotations, InputObject? Item = null)
{
    public const string SourceRangesAnnotation = "service.beta.kubernetes.io/load-balancer-source-ranges";

    public static ControllerService Read(InputObject item) =>
        new(item.Title, item.Spec.GetString("type") ?? "ClusterIP", item.Spec, item.Annotations, item);

    /// <summary>Returns the assigned IPs, followed by the requested ones, which can be invalid.</summary>
    public List<string> GetAddresses() =>
    [
        .. (Item?.GetStatusAddresses() ?? [])
            .Concat(ServiceSource.RequestAnnotations.Select(name => $"{Annotations?[name]}"))
            .Append($"{Spec?["loadBalancerIP"]}")
            .SelectMany(Split)
            .Select(text => IpAddress.TryParse(text, out var address) ? $"{address}" : text).Distinct(),
    ];

    /// <summary>Returns the allowed CIDRs. As in Kubernetes, the field takes precedence over the annotation.</summary>
    public string[] GetSourceRanges() => Spec?["loadBalancerSourceRanges"] switch
    {
        JsonArray { Count: > 0 } ranges => [.. ranges.Select(range => $"{range}".Trim())],
        JsonValue variable => Split($"{variable}"),
        _ => Split($"{Annotations?[SourceRangesAnnotation]}"),
    };

    private static string[] Split(string list) =>
        list.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}
