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

    public NginxServerModel(string host, List<GeneratedIngress> ingresses)
    {
        this.host = host;
        var oldestFirst = ingresses.OrderBy(item => item.CreatedAt)
            .ThenByDescending(item => item.Service, StringComparer.Ordinal);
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
    public bool HasDuplicateLocations =>
        !UsesRegex && locations.CountBy(item => (item.Path, item.IsExact)).Any(entry => entry.Value > 1);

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
            {{string.Join('\n', locations.Select(Render))}}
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
