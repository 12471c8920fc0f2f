using System.Text.RegularExpressions;
using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Client;

namespace Clarion.Commands.Help;

/// <summary>
/// Reads the names of hosts, Services and nodes for shell completion. The user is waiting at a prompt, so it never
/// prompts, prints no error, and omits what it cannot read quickly.
/// </summary>
internal static partial class ClusterCompletion
{
    public static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(2);

    private static readonly Terminal SilentTerminal = new(TextReader.Null, TextWriter.Null, TextWriter.Null);

    /// <param name="words">The words of the command line, whose options select the cluster and the namespace.</param>
    public static async Task<IEnumerable<(string Word, string Description)>> FindAsync(
        CompletedNames names, string[] words, TimeProvider time, CancellationToken cancellationToken)
    {
        if (names == CompletedNames.None)
            return [];
        var command = new Command("completion");
        var cluster = new ClusterConnectionSettings();
        var namespaceFilter = new NamespaceFilter("");
        cluster.AddTo(command);
        namespaceFilter.AddTo(command);
        var parsed = command.Parse(words[..^1]);
        var found = new List<(string Word, string Description)>();
        using var timeout = new TimeoutSource(QueryTimeout, time, cancellationToken);
        try
        {
            await cluster.RunInSessionAsync(
                parsed, new Invocation(SilentTerminal, time, Invocation.ExecutableName), ReadAsync);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The names that arrived before the timeout are still useful.
        }

        // Bash inserts a candidate without quoting it, so a wildcard host would become a file pattern.
        return found.Where(candidate => PlainWord.IsMatch(candidate.Word)).Distinct()
            .OrderBy(candidate => candidate.Word, StringComparer.Ordinal);

        async Task<int> ReadAsync(ClusterSession session)
        {
            // Unlike a list request, this one fails at once if the connection is refused.
            var version = await session.Client.Raw.GetVersionAsync(timeout.Token, retries: false);
            if (version.Error is { Code: 0 })
                return ExitCode.Unreachable;
            var queries = Query(session.Client, names, namespaceFilter.GetValue(parsed), words[^1], timeout.Token);
            await foreach (var query in Task.WhenEach(queries))
                found.AddRange(await query);
            return ExitCode.Success;
        }
    }

    private static IEnumerable<Task<IEnumerable<(string, string)>>> Query(
        KubernetesClient client, CompletedNames names, string? ns, string prefix, CancellationToken cancellationToken)
    {
        if (names.HasFlag(CompletedNames.Hosts))
        {
            yield return ListAsync(Kinds.Ingress, "Site", ingress => ingress.Spec.Rules.Select(rule => rule.Host));
            yield return ListHostsAsync(Kinds.HttpRoute);
            yield return ListHostsAsync(Kinds.GrpcRoute);
            yield return ListHostsAsync(Kinds.TlsRoute);
        }

        if (names.HasFlag(CompletedNames.Services))
        {
            yield return ListAsync(
                Kinds.Service, "Service",
                service => service.Spec.Type == "LoadBalancer" ? [GetServiceWord(service.Metadata, ns, prefix)] : []);
        }

        if (names.HasFlag(CompletedNames.Nodes))
            yield return ListAsync(Kinds.Node, "Node", node => [node.Metadata.Name]);

        Task<IEnumerable<(string, string)>> ListHostsAsync<T>(ObjectKind<T> kind)
            where T : class, IRoute => ListAsync(kind, "Site", route => route.Hostnames);

        async Task<IEnumerable<(string, string)>> ListAsync<T>(
            ObjectKind<T> kind, string description, Func<T, IEnumerable<string?>> getWords)
            where T : class, IObject
        {
            var result = await client.ListAsync(kind, new ListQuery(kind.IsNamespaced ? ns : null), cancellationToken);
            return result.TryGet(out var list, out _)
                ? list.Items.SelectMany(getWords).OfType<string>().Select(word => (word, description))
                : [];
        }
    }

    /// <summary>Returns the form of <see cref="ServiceArgument"/> that the user has started to type.</summary>
    private static string GetServiceWord(ObjectMeta service, string? ns, string prefix)
    {
        if (prefix.StartsWith("svc/", StringComparison.Ordinal))
            return $"svc/{service.Name}";
        var qualified = $"{service.Namespace}/{service.Name}";
        var isQualified = qualified.StartsWith(prefix, StringComparison.Ordinal)
            && (ns is null || prefix.Contains('/', StringComparison.Ordinal));
        return isQualified ? qualified : service.Name;
    }

    [GeneratedRegex(@"^[a-z0-9][a-z0-9./-]*\z")]
    private static partial Regex PlainWord { get; }
}
