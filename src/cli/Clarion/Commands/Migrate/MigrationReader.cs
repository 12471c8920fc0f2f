using System.Text.Json.Nodes;
using Clarion.Inspection.Findings;
using Clarion.Kubernetes.Client;
using Clarion.Migration;
using Clarion.Schemas;

namespace Clarion.Commands.Migrate;

/// <summary>Reads the input of <c>clarion migrate</c> from files, or from a cluster with GET requests.</summary>
internal sealed class MigrationReader
{
    /// <summary>The maximum directory depth, which ends the search in a cycle of symbolic links.</summary>
    private const int MaxDirectoryDepth = 32;

    private const int MaxConcurrentReads = 16;

    /// <summary>The extensions of the files from which other tools generate manifests.</summary>
    private static readonly string[] TemplateExtensions =
        [".cue", ".gotmpl", ".j2", ".jsonnet", ".nix", ".tf", ".tftpl", ".tmpl", ".tpl"];

    private readonly HashSet<(string Group, string Title)> listed = [];
    private readonly HashSet<SourceResource> absent = [];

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
            if (text is not null && IsTemplate(file) && !paths.Contains(file))
                AddTemplate(file, text);
            else if (text is not null)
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

    /// <summary>Lists the resources of all sources, and every other resource that could affect traffic.</summary>
    /// <returns>The input with those objects.</returns>
    public async Task<MigrationInput> ReadClusterAsync(
        ClusterSession session, MigrationInput input, CancellationToken cancellationToken)
    {
        input = input with { Objects = Objects, IsCluster = true };
        var groups = (await DiscoverAsync(session, "", "groups", cancellationToken)).ToList();
        var knownGroups = groups.FindAll(entry => Migrator.Resources.Any(known => known.Group == $"{entry["name"]}"));
        var served = await DiscoverResourcesAsync(session, knownGroups, cancellationToken);
        await ReadResourcesAsync(session, Migrator.GetResources(input).Select(AddVersions), cancellationToken);

        var filter = new UnknownResourceFilter(input);
        var otherGroups = groups.Except(knownGroups).Where(entry => filter.IncludesGroup($"{entry["name"]}"));
        served.AddRange(await DiscoverResourcesAsync(session, otherGroups, cancellationToken));
        var unknown = served.Where(filter.Includes).DistinctBy(resource => (resource.Group, resource.Kind));
        await ReadResourcesAsync(session, unknown, cancellationToken);

        input = input with { UnreadKinds = Gaps.ConvertAll(entry => entry.Subject) };
        if (!Migrator.HasProxy(input))
            return input;
        var (configMaps, gap) =
            await ListAsync(session, new SourceResource("", "ConfigMap", "configmaps", "v1"), cancellationToken);
        if (gap is not null)
            Gaps.Add(gap);
        return input with { AllConfigMaps = configMaps };

        // A version that no source knows must not hide the objects.
        SourceResource AddVersions(SourceResource known)
        {
            var same = served.Where(resource => resource.Group == known.Group && resource.Kind == known.Kind);
            return known with { Versions = [.. known.Versions.Union(same.SelectMany(resource => resource.Versions))] };
        }
    }

    /// <summary>Lists resources in a cluster. Resources that are not installed are skipped.</summary>
    public async Task ReadResourcesAsync(
        ClusterSession session, IEnumerable<SourceResource> resources, CancellationToken cancellationToken)
    {
        foreach (var batch in resources.Chunk(MaxConcurrentReads))
        {
            var results = await Task.WhenAll(batch.Select(entry => ListAsync(session, entry, cancellationToken)));
            foreach (var (resource, (items, gap)) in batch.Zip(results))
            {
                // Several selectors can match the same ConfigMap.
                Objects.AddRange(items.Where(item => listed.Add((item.Group, item.Title))));
                if (gap is null && items.Count == 0)
                    absent.Add(resource);
                if (gap is not null && !Gaps.Exists(other => other.Subject == gap.Subject))
                    Gaps.Add(gap);
            }
        }
    }

    /// <summary>Reads the ConfigMaps and Secrets that the input references, with one request for each.</summary>
    /// <returns>The input with those objects.</returns>
    public async Task<MigrationInput> ReadReferencesAsync(
        ClusterSession session, MigrationInput input, CancellationToken cancellationToken)
    {
        var requested = new HashSet<SourceResource>();
        input = input with { Objects = Objects, AbsentReferences = absent };
        while (Migrator.GetReferences(input).Where(requested.Add).ToList() is { Count: > 0 } references)
        {
            // A tenant chooses the names, and selector syntax in a name would change the request.
            var valid = references.Where(entry => IsValidName(entry.Namespace) && IsValidName(entry.Name));
            await ReadResourcesAsync(session, valid, cancellationToken);
        }

        return input;

        static bool IsValidName(string? name) => DnsName.IsSubdomain(name ?? "");
    }

    private async Task<List<SourceResource>> DiscoverResourcesAsync(
        ClusterSession session, IEnumerable<JsonObject> groups, CancellationToken cancellationToken)
    {
        var versions =
            from apiGroup in groups
            from version in apiGroup.GetArray("versions").EnumerateObjects()
            select ($"{apiGroup["name"]}", $"{version["version"]}");
        var served = new List<SourceResource>();
        foreach (var (apiGroup, version) in versions)
        {
            served.AddRange(
                from entry in await DiscoverAsync(session, $"{apiGroup}/{version}", "resources", cancellationToken)
                where entry.GetArray("verbs").EnumerateStrings().Contains("list")
                select new SourceResource(apiGroup, $"{entry["kind"]}", $"{entry["name"]}", version));
        }

        return served;
    }

    /// <summary>Returns the entries of a list in a discovery document, and records a failure as a gap.</summary>
    private async Task<IEnumerable<JsonObject>> DiscoverAsync(
        ClusterSession session, string name, string field, CancellationToken cancellationToken)
    {
        if ((await session.Client.Raw.DiscoverAsync(name, cancellationToken)).TryGet(out var document, out var error))
            return (document as JsonObject).GetArray(field).EnumerateObjects();
        Gaps.Add(InputGap.Create("API discovery", CommandOutcome.ToSentence(error.Message), ExitCode.Inconclusive));
        return [];
    }

    private static bool IsTemplate(string file) => TemplateExtensions.Contains(Path.GetExtension(file));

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
            .Where(file => Path.GetExtension(file) is ".yaml" or ".yml" or ".json" || IsTemplate(file))
            .Order(StringComparer.Ordinal);
    }

    private void AddTemplate(string file, string text)
    {
        var gap = InputGap.Create(file, "Templates are not rendered.", ExitCode.Inconclusive,
            "Pass the rendered manifests, or omit the paths to read the cluster.");
        Gaps.Add(gap.WithContent(text));
    }

    private void ReadText(string file, string text)
    {
        var documents = ManifestText.Parse(text, out var errors);
        foreach (var (root, lines, _) in documents)
            Collect(root, "", path => $"{file}:{lines.GetLine(path)}");
        foreach (var error in errors)
        {
            var (exitCode, fix) = error.IsWarning
                ? (ExitCode.Success, "Remove the duplicate.")
                : (ExitCode.Inconclusive, "Fix the YAML, or render the file if it is a template.");
            var gap = InputGap.Create($"{file}:{error.Line}", CommandOutcome.ToSentence(error.Message), exitCode, fix);
            Gaps.Add(gap.WithContent(text));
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
        var (objects, error) = await SourceLister.ListAsync(session, resource, cancellationToken);
        if (error is null)
            return (objects, null);
        var exitCode = ExitCode.Unreachable;
        if (error.Reason == ApiErrorReason.Forbidden)
            exitCode = resource.IsOptional ? ExitCode.Success : ExitCode.Inconclusive;
        return ([], InputGap.Create(resource.Kind, CommandOutcome.ToSentence(error.Message), exitCode));
    }
}

/// <summary>A part of the input that was not checked.</summary>
/// <param name="Subject">The kind, or the location in a file.</param>
/// <param name="ExitCode">The exit code unless a loss is known. It is nonzero if the gap could hide a loss.</param>
internal sealed record InputGap(string Subject, Diagnostic Diagnostic, int ExitCode)
{
    /// <summary>The ID for a review, or null if the content is unknown, so that a change would go unnoticed.</summary>
    public string? Id { get; private init; }

    public InputGap WithContent(string content) => this with { Id = ReviewIds.Create(content, Diagnostic) };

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
