using System.Text.Json.Nodes;
using Clarion.Inspection.Findings;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Yaml;
using Clarion.Migration;
using Clarion.Schemas;

namespace Clarion.Commands.Migrate;

/// <summary>Reads the input of <c>clarion migrate</c> from files, or from a cluster with GET requests.</summary>
internal sealed class MigrationReader
{
    /// <summary>The maximum directory depth, which ends the search in a cycle of symbolic links.</summary>
    private const int MaxDirectoryDepth = 32;

    private const int MaxConcurrentReads = 16;

    public List<InputObject> Objects { get; } = [];

    /// <summary>The input that could not be read.</summary>
    public List<InputGap> Gaps { get; } = [];

    /// <summary>Reads files, and the YAML and JSON files in directories. Hidden directories are skipped.</summary>
    /// <param name="output">
    /// The files that the command replaces. They are skipped, because objects in the input are omitted from the output.
    /// </param>
    /// <returns>An error message if one of the given paths cannot be read, or null.</returns>
    public async Task<string?> ReadPathsAsync(
        string[] paths, MigrationFiles? output, Terminal terminal, CancellationToken cancellationToken)
    {
        List<string> files;
        try
        {
            files = [.. paths.SelectMany(FindFiles).Distinct().Where(file => output?.Contains(file) != true)];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return $"Cannot read a directory: {exception.Message}";
        }

        foreach (var file in files)
        {
            var (text, readError) = await TextFile.ReadAsync(file, terminal, cancellationToken);
            if (text is not null)
                ReadText(file, text);
            else if (paths.Contains(file))
                return readError;
            else
                Gaps.Add(InputGap.Create(file, readError!, ExitCode.Inconclusive, "Make the file readable."));
        }

        if (Objects.Count == 0 && Gaps.TrueForAll(gap => gap.ExitCode == ExitCode.Success))
        {
            Gaps.Add(InputGap.Create(
                string.Join(", ", paths), "The input has no objects.", ExitCode.Inconclusive,
                "Pass manifests, or omit the paths to read the cluster."));
        }

        return null;
    }

    public async Task ReadClusterAsync(ClusterSession session, CancellationToken cancellationToken)
    {
        var results = await Task.WhenAll(
            Migrator.Resources.Select(resource => ListAsync(session, resource, cancellationToken)));

        // Several selectors can match the same ConfigMap.
        Objects.AddRange(results.SelectMany(result => result.Objects).DistinctBy(item => (item.Group, item.Title)));
        Gaps.AddRange(results.Select(result => result.Gap).OfType<InputGap>().Distinct());
        Gaps.Add(InputGap.Create(
            "Other resources", "Only the resources in docs/reference/migration-report.md were read.", ExitCode.Success,
            "If you replace a proxy, compare both with \"clarion migrate verify\"."));
    }

    /// <summary>Lists resources in a cluster. Resources that are not installed are skipped.</summary>
    public async Task ReadResourcesAsync(
        ClusterSession session, IEnumerable<SourceResource> resources, CancellationToken cancellationToken)
    {
        var results = await Task.WhenAll(resources.Select(resource => ListAsync(session, resource, cancellationToken)));
        Objects.AddRange(results.SelectMany(result => result.Objects));
        Gaps.AddRange(results.Select(result => result.Gap).OfType<InputGap>().Distinct());
    }

    /// <summary>Reads the ConfigMaps and Secrets that the input references, with one request for each.</summary>
    /// <returns>The input with those objects.</returns>
    public async Task<MigrationInput> ReadReferencesAsync(
        ClusterSession session, MigrationInput input, CancellationToken cancellationToken)
    {
        var requested = new HashSet<SourceResource>();
        var absent = new HashSet<SourceResource>();
        var known = Objects.Select(item => (item.Group, item.Title)).ToHashSet();
        input = input with { Objects = Objects, AbsentReferences = absent };
        while (Migrator.GetReferences(input).Where(requested.Add).ToList() is { Count: > 0 } references)
        {
            // A tenant chooses the names, and selector syntax in a name would change the request.
            var valid = references.Where(entry => IsValidName(entry.Namespace) && IsValidName(entry.Name));
            foreach (var batch in valid.Chunk(MaxConcurrentReads))
            {
                var results = await Task.WhenAll(batch.Select(entry => ListAsync(session, entry, cancellationToken)));
                foreach (var (reference, (items, gap)) in batch.Zip(results))
                {
                    Objects.AddRange(items.Where(item => known.Add((item.Group, item.Title))));
                    if (gap is null && items.Count == 0)
                        absent.Add(reference);
                    if (gap is not null && !Gaps.Exists(other => other.Subject == gap.Subject))
                        Gaps.Add(gap with { ExitCode = ExitCode.Inconclusive });
                }
            }
        }

        return input;

        static bool IsValidName(string? name) => !StringFormats.Validate("dns1123Subdomain", name ?? "").Any();
    }

    private static IEnumerable<string> FindFiles(string path)
    {
        if (!Directory.Exists(path))
            return [path];
        var options = new EnumerationOptions
        {
            RecurseSubdirectories = true,
            IgnoreInaccessible = false,
            MaxRecursionDepth = MaxDirectoryDepth,
        };
        return Directory.EnumerateFiles(path, "*", options)
            .Where(file => Path.GetExtension(file) is ".yaml" or ".yml" or ".json")
            .Order(StringComparer.Ordinal);
    }

    private void ReadText(string file, string text)
    {
        var documents = YamlText.ParseFile(text, out var errors);
        foreach (var (root, lines) in documents)
            Collect(root, "", path => $"{file}:{lines.GetLine(path)}");
        foreach (var error in errors)
        {
            var (exitCode, fix) = error.IsWarning
                ? (ExitCode.Success, "Remove the duplicate.")
                : (ExitCode.Inconclusive, "Fix the YAML, or render the file if it is a template.");
            Gaps.Add(InputGap.Create($"{file}:{error.Line}", CommandOutcome.ToSentence(error.Message), exitCode, fix));
        }
    }

    /// <summary>Adds a document, or its items if it is a list.</summary>
    private void Collect(JsonNode? node, string path, Func<string, string> getOrigin)
    {
        switch (node)
        {
            case JsonObject list when list.GetString("kind")?.EndsWith("List", StringComparison.Ordinal) == true
                && list.GetArray("items") is { } items:
                Collect(items, FieldPath.AppendField(path, "items"), getOrigin);
                break;
            case JsonArray array:
                foreach (var (index, item) in array.Index())
                    Collect(item, $"{path}[{index}]", getOrigin);
                break;
            case JsonObject json:
                Objects.Add(new InputObject(json, getOrigin(path)));
                break;
            case JsonValue:
                Gaps.Add(InputGap.Create(getOrigin(path), "The document is not a mapping.", ExitCode.Success));
                break;
        }
    }

    private static async Task<(List<InputObject> Objects, InputGap? Gap)> ListAsync(
        ClusterSession session, SourceResource resource, CancellationToken cancellationToken)
    {
        var ns = resource.IsInClarionNamespace ? session.Namespace : resource.Namespace;
        var selector = resource.Name is null ? null : $"metadata.name={resource.Name}";
        foreach (var version in resource.Versions)
        {
            var result = await session.Client.Raw.ListAsync(
                resource.Group, version, resource.Plural, ns, selector, cancellationToken, resource.Labels);
            if (result.TryGet(out var list, out var error))
            {
                var items = (list as JsonObject).GetArray("items").EnumerateObjects().ToList();
                foreach (var item in items)
                {
                    // The items of a built-in resource's list have no type fields.
                    item["apiVersion"] = $"{resource.Group}/{version}".TrimStart('/');
                    item["kind"] = resource.Kind;
                }

                return (items.ConvertAll(item => new InputObject(item)), null);
            }

            if (error.Reason is ApiErrorReason.KindNotServed or ApiErrorReason.NotFound)
                continue;
            var isForbidden = error.Reason == ApiErrorReason.Forbidden;
            if (isForbidden && await IsGroupAbsentAsync(session.Client.Raw, resource.Group, cancellationToken))
                break;
            var exitCode = ExitCode.Unreachable;
            if (isForbidden)
                exitCode = resource.IsCritical ? ExitCode.Inconclusive : ExitCode.Success;
            return ([], InputGap.Create(resource.Kind, CommandOutcome.ToSentence(error.Message), exitCode));
        }

        return ([], null);
    }

    /// <summary>
    /// Returns whether discovery works and does not list a group. The API server checks permissions first, so a request
    /// for a resource that is not installed can also be forbidden.
    /// </summary>
    private static async Task<bool> IsGroupAbsentAsync(
        RawObjectReader client, string group, CancellationToken cancellationToken) =>
        group.Length > 0
        && !await client.IsGroupServedAsync(group, cancellationToken)
        && await client.IsGroupServedAsync("authorization.k8s.io", cancellationToken);
}

/// <summary>A part of the input that was not checked.</summary>
/// <param name="Subject">The kind, or the location in a file.</param>
/// <param name="ExitCode">The exit code unless a loss is known. It is nonzero if the gap could hide a loss.</param>
internal sealed record InputGap(string Subject, Diagnostic Diagnostic, int ExitCode)
{
    public static InputGap Create(string subject, string detail, int exitCode, string fix = "")
    {
        var diagnostic = new Diagnostic(FindingReasons.Catalog[FindingReason.InputNotChecked], detail)
        {
            Severity = exitCode == 0 ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error,
            Fix = fix,
            Effect = DiagnosticEffect.NotChecked,
        };
        return new InputGap(subject, diagnostic, exitCode);
    }
}
