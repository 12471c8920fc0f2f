using Clarion.Api.Meta;
using Clarion.Migration.Sources.Ingresses;

namespace Clarion.Migration.Sources.Proxies;

/// <summary>Reports the objects, such as a tunnel, that name a Service that disappears with the old proxy.</summary>
internal sealed class ServiceNameSource : IMigrationSource
{
    public IReadOnlyList<SourceResource> Resources => [];

    public IEnumerable<ObjectReport> Analyze(MigrationContext context)
    {
        var proxies = Workload.FindProxies(context);
        var removed = context.Reports
            .Where(report => report.IsProxyService || proxies.Exists(proxy => proxy.IsSelectedBy(report.Input)))
            .Where(report => !report.IsKeptService)
            .Where(report => report.Input.Name.Split('-')[^1] is not ("admission" or "metrics"))
            .Select(report => new ObjectKey(report.Input.Namespace, report.Input.Name))
            .Distinct().ToList();
        if (removed.Count == 0)
            yield break;
        var titles = context.Input.Objects.Select(item => item.Title).ToHashSet();
        var clients = context.Input.Objects.Except(proxies.Select(proxy => proxy.Item))
            .Concat(context.Input.AllConfigMaps.Where(item => !titles.Contains(item.Title)));
        foreach (var client in clients)
        {
            var annotations = client.Annotations.Where(entry => !ToolAnnotations.IsHarmless(entry.Key))
                .Select(entry => new FlatField($"metadata.annotations[{entry.Key}]", $"{entry.Value}"));
            List<FlatField> fields = [.. FlatField.FindAll(context, client), .. annotations];
            foreach (var service in removed)
            {
                if (fields.Find(field => NamesService(client, field, service)) is not { } reference)
                    continue;
                var report = context.GetReport(client);
                report.Lose(reference.Path, $"The value names Service {service}, which disappears with the old proxy.",
                    "Use the Service of the IngressClass or the Gateway that serves those sites in Clarion.",
                    LossImpact.StopsWorking);
                yield return report;
            }
        }
    }

    /// <summary>Returns whether a field has the name of a Service as a backend or as a hostname.</summary>
    public static bool NamesService(InputObject client, FlatField field, ObjectKey service)
    {
        if (service.Name.Length == 0 || !field.Value.Contains(service.Name, StringComparison.Ordinal))
            return false;

        // A short name is a common word, so it counts only as a backend or as the host of a URL.
        var isLocal = client.Namespace == service.Namespace;
        var isBackend = field.PathEndsWith(".service.name")
            || field.Path.Contains(".backendRefs[", StringComparison.Ordinal);
        var urlHosts = field.Value.Split("://").Skip(1).Select(rest => SplitHosts(rest)[0]);
        if (isLocal && ((isBackend && field.Value == service.Name) || urlHosts.Contains(service.Name)))
            return true;
        return SplitHosts(field.Value).Select(host => host.Split('.')).Any(labels =>
            labels is [_, _] or [_, _, "svc", ..] && labels[0] == service.Name
            && (labels[1] == service.Namespace || (service.Namespace.Length == 0 && labels.Length > 2)));
    }

    private static string[] SplitHosts(string text) => string.Concat(
        text.Select(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '.' ? character : ' '))
        .Split(' ');
}
