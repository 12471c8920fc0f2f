using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Translation.Reasons;
using Clarion.Translation.Validation;

namespace Clarion.Translation.Ingresses;

/// <summary>Reads the operator's settings for the ownership of the hosts of one class.</summary>
internal sealed class OwnershipSettings
{
    /// <param name="errors">Receives a diagnostic for each invalid value.</param>
    public OwnershipSettings(IngressClassService service, List<Diagnostic> errors)
    {
        if (service.FindAnnotation(IngressClassAnnotations.ShareHosts) is { } sharing)
            SharesHosts = sharing == "true";
        if (service.FindAnnotation(IngressClassAnnotations.HostGracePeriod) is { } duration)
        {
            GracePeriod = RuleValidator.ParseDuration(duration);
            if (GracePeriod is null)
            {
                errors.Add(service.CreateAnnotationError(
                    IngressClassAnnotations.HostGracePeriod, "Use a positive duration of at most 720h, such as 30m."));
            }
        }

        foreach (var entry in AnnotationSyntax.Split(service.FindAnnotation(IngressClassAnnotations.HostOwners) ?? ""))
        {
            if (TryAssign(entry))
                continue;
            errors.Add(RoutingReason.SettingIgnored.ToDiagnostic(
                $"Entry {UserText.Quote(entry)} in annotation {IngressClassAnnotations.HostOwners} is ignored.",
                "List each host once, as HOST=OWNER or HOST=OWNER+GUEST.")
                .AtAnnotation(IngressClassAnnotations.HostOwners));
        }
    }

    /// <summary>Whether all hosts are shared, or null if only the class <c>nginx</c> allows added paths.</summary>
    public bool? SharesHosts { get; }

    /// <summary>The grace period, or null for the default.</summary>
    public TimeSpan? GracePeriod { get; }

    /// <summary>The namespaces of each assigned host. The first one is the owner.</summary>
    public Dictionary<string, string[]> Assignments { get; } = new(StringComparer.Ordinal);

    private bool TryAssign(string entry)
    {
        if (entry.ToLowerInvariant().Split('=', StringSplitOptions.TrimEntries) is not [var host, var list])
            return false;
        var namespaces = list.Split('+', StringSplitOptions.TrimEntries);
        var isHost = host == "*" || AnnotationSyntax.IsDnsName(host is ['*', '.', .. var domain] ? domain : host);
        return isHost && namespaces.All(AnnotationSyntax.IsDnsName)
            && Assignments.TryAdd(host == "*" ? "" : host, namespaces);
    }
}
