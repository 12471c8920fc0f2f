using System.Text.RegularExpressions;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Locations;

/// <summary>
/// Models the <c>server</c> block that ingress-nginx 1.15 writes for the Ingresses of one host. The model uses no code
/// of Clarion, and leaves the routing to nginx.
/// </summary>
internal sealed class NginxServerModel
{
    private readonly string host;
    private readonly List<Location> locations;
    private readonly string[] snippet;

    public NginxServerModel(string host, List<GeneratedIngress> ingresses)
    {
        this.host = host;
        var oldestFirst = ingresses.OrderBy(item => item.CreatedAt)
            .ThenByDescending(item => item.Service, StringComparer.Ordinal);
        snippet = oldestFirst.FirstOrDefault(item => item.Snippet.Length > 0)?.Snippet ?? [];
        var declared = Collect([.. oldestFirst]);

        // getBackendServers sorts the paths before updateServerLocations appends slashes.
        locations =
        [
            .. declared.OrderByDescending(item => item.Path.Length)
                .ThenByDescending(item => item.Path, StringComparer.Ordinal)
                .SelectMany(item => Expand(item, declared)),
        ];
    }

    /// <summary>Whether nginx would reject the block.</summary>
    public bool HasDuplicateLocations => (UsesRegex ? [] : locations).Select(item => (item.Path, item.IsExact))
        .Concat(SnippetLocations.Where(item => item.Modifier is not ['~', ..])
            .Select(item => (item.Path, item.Modifier == "=")))
        .CountBy(item => item).Any(entry => entry.Value > 1);

    /// <summary>Whether a longer prefix turns off a <c>^~</c> for only some of its paths, unlike in Clarion.</summary>
    public bool HasPartialPriority => SnippetLocations.Any(prefix => prefix.Modifier == "^~"
        && SnippetLocations.Where(item => item.Modifier == "").Select(item => item.Path)
            .Concat(locations.Where(item => !UsesRegex && !item.IsExact).Select(item => item.Path))
            .Any(path => path.StartsWith(prefix.Path, StringComparison.Ordinal))
        && (UsesRegex || SnippetLocations.Any(item => item.Modifier is ['~', ..])));

    /// <summary>Whether the snippet denies clients outside of its locations.</summary>
    public bool HasSourceRanges => snippet.Any(line => Regex.IsMatch(line, "^(?!location).*deny"));

    private IEnumerable<(string Modifier, string Path)> SnippetLocations =>
        from directive in snippet
        let match = Regex.Match(directive, @"^location (=|\^~|~\*|~|) ?(\S+)")
        where match.Success
        select (match.Groups[1].Value, match.Groups[2].Value);

    private bool UsesRegex => locations.Exists(item => item.NeedsRegex);

    /// <summary>Returns the block. The upstream <c>backend</c> receives the name of the Service in a header.</summary>
    public string Render(int port)
    {
        var name = host switch
        {
            "" => "_",
            ['*', .. var domain] => $@"~^[\w-]+{domain.Replace(".", @"\.", StringComparison.Ordinal)}$",
            _ => host,
        };
        return $$"""
            server {
            listen 127.0.0.1:{{port}} {{(host.Length == 0 ? "default_server" : "")}};
            server_name "{{name}}";
            {{string.Join('\n', snippet.Concat(locations.Select(Render)))}}
            }
            """;
    }

    /// <summary>
    /// Returns whether a reading of a path matches a protected location that precedes the path's own location. A
    /// request to nginx does not show that if a third location precedes both.
    /// </summary>
    public bool HasEarlierLogin(string path, string reading)
    {
        IEnumerable<Location> byPrecedence =
            UsesRegex ? locations : locations.OrderByDescending(item => (item.IsExact, item.Path.Length));
        return byPrecedence.TakeWhile(item => !Matches(item, path))
            .Any(item => item.Ingress is { HasLogin: true } && Matches(item, reading));
    }

    /// <summary>Returns the path after the rewrites of the snippet.</summary>
    public string Rewrite(string path)
    {
        foreach (var words in snippet.Select(directive => directive.TrimEnd(';').Split(' ')))
        {
            if (words is not ["rewrite", var pattern, var target, .. var flag] || !Regex.IsMatch(path, pattern))
                continue;
            path = Regex.Match(path, pattern).Result(target).Split('?')[0];
            if (flag.Length > 0)
                break;
        }

        return path;
    }

    /// <summary>Returns whether a location of the snippet matches a path if the case is ignored.</summary>
    public bool HasSnippetLocation(string path) => SnippetLocations
        .Select(item => item.Modifier switch
        {
            ['~', ..] => item.Path,
            "=" => $"^{item.Path}$",
            _ => $"^{item.Path}",
        })
        .Any(pattern => Regex.IsMatch(path, pattern, RegexOptions.IgnoreCase));

    /// <summary>Returns whether a path starts with a plain prefix of the snippet, which expressions precede.</summary>
    public bool HidesSnippetPrefix(string path) => UsesRegex
        && SnippetLocations.Any(item => item.Modifier == "" && path.StartsWith(item.Path, StringComparison.Ordinal));

    /// <summary>Splits a plain prefix into a location with a slash and, unless it exists, an exact location.</summary>
    private static List<Location> Expand(Location location, List<Location> declared)
    {
        if (location.IsExact || location.NeedsRegex || location.Path == "/")
            return [location];
        var withSlash = location with { Path = location.Path.TrimEnd('/') + "/" };
        return declared.Exists(other => other.IsExact && other.Path == location.Path)
            ? [withSlash]
            : [withSlash, location with { IsExact = true }];
    }

    private bool Matches(Location location, string path)
    {
        if (UsesRegex)
            return Regex.IsMatch(path, $"^{location.Path}", RegexOptions.IgnoreCase);
        return location.IsExact ? path == location.Path : path.StartsWith(location.Path, StringComparison.Ordinal);
    }

    private List<Location> Collect(List<GeneratedIngress> oldestFirst)
    {
        var catchAll = oldestFirst.Find(item => item.Host is null);
        var source = host.Length > 0 ? oldestFirst[0] : null;
        if (catchAll is not null)
            source = catchAll with { UsesRegex = false, RewriteTarget = null };
        List<Location> declared = [new Location("/", IsExact: false, source, source?.HasDefaultBackend == true)];
        var isRootFree = catchAll is null;
        foreach (var ingress in oldestFirst)
        {
            foreach (var (type, path) in ingress.Paths)
            {
                // ImplementationSpecific means Prefix. Only the first location with the same path is compared.
                var location = new Location(path, type == "Exact", ingress, HasBackend: true);
                if (declared.Find(other => other.Path == path)?.IsExact != location.IsExact)
                {
                    declared.Add(location);
                }
                else if (path == "/" && isRootFree)
                {
                    declared[0] = location;
                    isRootFree = false;
                }
            }
        }

        return declared;
    }

    private string Render(Location location)
    {
        var (path, isExact, ingress, hasBackend) = location;
        var literal = isExact ? $"= \"{path}\"" : $"\"{path}\"";
        var directives = new List<string>();
        if (ingress is { HasLogin: true })
            directives.Add($"auth_basic {ingress.Id}; auth_basic_user_file users;");
        if (ingress?.Redirect is { } url)
            directives.Add($"return 301 {url};");
        if (location.IsRewritten)
            directives.Add($"rewrite \"(?i){path}\" {ingress!.RewriteTarget} break;");
        directives.Add($"proxy_set_header Service {(hasBackend ? ingress!.Service : "none")};");
        directives.Add("proxy_pass http://backend;");
        return $"location {(UsesRegex ? $"~* \"^{path}\"" : literal)} {{ {string.Join(' ', directives)} }}";
    }

    private sealed record Location(string Path, bool IsExact, GeneratedIngress? Ingress, bool HasBackend)
    {
        public bool IsRewritten => Ingress?.RewriteTarget is { } target && target != Path;

        public bool NeedsRegex => IsRewritten || Ingress is { UsesRegex: true };
    }
}
