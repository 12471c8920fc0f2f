namespace Clarion.Tests.Integration.Proxy.Fuzzing.Locations;

/// <summary>An Ingress with at most one rule. Its Service and the realm of its login are named after its ID.</summary>
/// <param name="Host">The host of the rule, which can be empty, or null if there is no rule.</param>
/// <param name="CreatedAt">The creation time, in seconds.</param>
internal sealed record GeneratedIngress(string Id, string? Host, int CreatedAt, List<(string Type, string Path)> Paths)
{
    public required string Namespace { get; init; }

    /// <summary>The NAMESPACE/NAME of the Service, which sorts like that of the Ingress.</summary>
    public string Service => $"{Namespace}/{Id}";

    public string ClassName { get; init; } = "nginx";

    public bool HasDefaultBackend { get; init; }

    public bool HasLogin { get; init; }

    public bool UsesRegex { get; init; }

    public string? RewriteTarget { get; init; }

    public string? Redirect { get; init; }

    /// <summary>The directives of <c>server-snippet</c>.</summary>
    public string[] Snippet { get; init; } = [];
}

/// <summary>Generates the Ingresses of a host from few paths, so that they often overlap.</summary>
internal sealed class IngressGenerator(int seed)
{
    public static readonly string[] Ids = ["one", "two", "three", "four"];

    public static readonly string[] Namespaces = ["a", "b"];

    private static readonly string[] Types = ["Exact", "Prefix", "Prefix", "ImplementationSpecific"];

    private static readonly string[] Paths =
    [
        "/", "/", "/api", "/api", "/api/", "/API", "/api/v1", "/api-keys", "/a", "/a.i", "/(.*)", "/.*",
        "/api(/|$)(.*)", "/api/v[0-9]+", "/api$", "/other|/v1",
    ];

    private static readonly string[] SnippetLocations =
    [
        "= /api", "=/other", "= /a/", "/api", "/ap", "/api/v", "/x/", "^~ /api/v", "^~ /a", "^~ /x", "~ ^/api",
        "~ ^/API", "~* ^/API/", "~ v1$", "~*keys", @"~ ^/other|\.", "~ ^/(a|x)/",
    ];

    private static readonly string[] LocationBodies =
    [
        "deny all;", "deny all;", "allow 127.0.0.1; deny all;", "internal;", "deny all; return 410;",
        "return 200 \"a snippet\";", "return 301 /moved;", "return 302 http://new.example$uri;",
        "rewrite ^/api(.*) /new$1 permanent;",
    ];

    private static readonly string[] ServerDirectives =
    [
        "rewrite ^/a$ /api/v1;", "rewrite ^/other /api last;", "rewrite ^/api/v1 /other?from=v1 break;",
        "rewrite ^/x(/.*)$ $1;", "rewrite ^/api/users /a?;", "rewrite ^/apix /new permanent;",
        "rewrite keys http://new.example/;", "allow 127.0.0.1; deny 127.0.0.0/8;",
        "deny 10.0.0.0/8; allow all; deny all;", "allow 127.0.0.2; deny 127.0.0.0/8;",
        "if ($uri ~ ^/api/v1$) { return 410; }", "if ($request_uri ~* ^/API-) { return 302 /moved; }",
    ];

    private readonly Random random = new(seed);

    /// <summary>Creates Ingresses whose configuration nginx accepts.</summary>
    public List<GeneratedIngress> Create(string host, bool hasSnippet = false)
    {
        while (true)
        {
            var paths = random.GetItems(Paths, random.Next(2, 7));
            var ingresses = Ids.Take(random.Next(Ids.Length) + 1).Select(id => Create(id, host, paths)).ToList();
            var owner = random.Next(ingresses.Count);
            if (hasSnippet)
                ingresses[owner] = ingresses[owner] with { Snippet = CreateSnippet() };
            if (new NginxServerModel(host, ingresses) is { HasDuplicateLocations: false, HasPartialPriority: false })
                return ingresses;
        }
    }

    private GeneratedIngress Create(string id, string host, string[] paths)
    {
        var hasRule = host.Length > 0 || IsChosen(75);
        var count = hasRule && IsChosen(85) ? random.Next(1, 4) : 0;
        var entries = random.GetItems(Types, count).Zip(random.GetItems(paths, count)).ToList();
        string[] targets = ["/", "/", "/$1", "/new/$2", "/api", "/api/", "http://new.example/$1"];
        return new GeneratedIngress(id, hasRule ? host : null, random.Next(4), entries)
        {
            Namespace = Namespaces[random.Next(Namespaces.Length)],
            HasDefaultBackend = !hasRule || IsChosen(20),
            HasLogin = IsChosen(35),
            UsesRegex = IsChosen(12),
            RewriteTarget = IsChosen(20) ? targets[random.Next(targets.Length)] : null,
            Redirect = hasRule && IsChosen(8) ? $"http://{id}.example/" : null,
        };
    }

    private string[] CreateSnippet() =>
    [
        .. random.GetItems(ServerDirectives, random.Next(4)),
        .. random.GetItems(SnippetLocations, random.Next(1, 4))
            .Select(match => $"location {match} {{ {LocationBodies[random.Next(LocationBodies.Length)]} }}"),
    ];

    private bool IsChosen(int percent) => random.Next(100) < percent;
}
