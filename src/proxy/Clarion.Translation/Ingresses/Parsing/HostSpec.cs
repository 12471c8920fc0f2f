using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Translation.Ingresses.Parsing;

/// <summary>Everything that one Ingress requests for one host.</summary>
/// <param name="Host">The host, in the format of <see cref="GatewayListener.Hostname"/>.</param>
internal sealed record HostSpec(string Host)
{
    /// <summary>The limit for the certificates of one host, because each TLS handshake compares all of them.</summary>
    public const int MaxCertificates = 32;

    /// <summary>
    /// Whether the Ingress has a rule for the host. An Ingress that has only a default backend counts as having a rule
    /// without a host.
    /// </summary>
    public bool HasRule { get; init; }

    public List<PathSpec> Paths { get; } = [];

    /// <summary>The TLS Secrets for the host or, if it is a wildcard or empty, for some of its names.</summary>
    public List<ObjectKey> Secrets { get; } = [];

    /// <summary>The Secrets to search for the host's name, because no entry of <c>spec.tls</c> lists it.</summary>
    public IReadOnlyList<ObjectKey> CandidateSecrets { get; set; } = [];

    /// <summary>Whether <c>spec.tls</c> covers the whole host, even if the Secret is missing.</summary>
    public bool RequiresTls { get; set; }
}

/// <summary>An unresolved backend of an Ingress.</summary>
/// <param name="Service">The Service, or null if the backend is another resource.</param>
/// <param name="Field">The location of the backend in the Ingress.</param>
internal sealed record BackendSpec(IngressBackend? Source, ObjectKey? Service, string Field);

/// <summary>A validated path of an Ingress.</summary>
/// <param name="Index">The zero-based position among all paths of the Ingress. The default backend comes last.</param>
/// <param name="Match">An <c>Exact</c>, <c>PathPrefix</c> or <see cref="MatchTypes.StringPrefix"/> match.</param>
/// <param name="RedirectsToSlash">Whether the path without its trailing slash is redirected to the path.</param>
internal sealed record PathSpec(int Index, HttpPathMatch Match, BackendSpec Backend, bool RedirectsToSlash = false)
{
    /// <summary>The path as a regular expression, for hosts that use them.</summary>
    public PathExpression Expression { get; init; } = new("/");

    /// <summary>The text of <see cref="Expression"/>.</summary>
    public string Pattern => Expression.Text;

    /// <summary>The Service of the backend, or null if the backend is another resource.</summary>
    public ObjectKey? Service => Backend.Service;

    /// <summary>The path in canonical form, so that two spellings of one path conflict.</summary>
    public string Path => Match.Value!;

    /// <summary>Whether the path is the prefix <c>/</c>.</summary>
    public bool IsRoot => Match is { Type: "PathPrefix", Value: "/" };

    /// <summary>Whether the path sends HTTP-01 challenges to a solver of cert-manager.</summary>
    public bool LeadsToSolver =>
        IsAcmePath(Path) && Service?.Name.StartsWith(SolverRules.ServicePrefix, StringComparison.Ordinal) == true;

    /// <summary>Returns whether a path is dedicated to HTTP-01 challenges, even as a regular expression.</summary>
    public static bool IsAcmePath(string path) =>
        path.StartsWith(SolverRules.PathPrefix, StringComparison.Ordinal) && RegexPrefixes.IsSimple(path);

    /// <summary>The path without trailing slashes.</summary>
    public string Stem => Path.TrimEnd('/');

    /// <summary>
    /// A value that is equal for two paths if they compete for the same requests at equal precedence.
    /// </summary>
    public (bool IsExact, string Path) Identity => Match.Type switch
    {
        "Exact" => (true, Path),
        "PathPrefix" => (false, $"{Stem}/"),
        _ => (false, Path),
    };

    /// <summary>
    /// The identities of the paths with the same <see cref="Stem"/> that match every request of this path, in
    /// order of precedence.
    /// </summary>
    public IReadOnlyList<(bool IsExact, string Path)> CoveringIdentities =>
        Identity == (false, Stem) ? [Identity] : [Identity, (false, $"{Stem}/"), (false, Stem)];

    /// <summary>Returns whether ingress-nginx gives the path a second location with a trailing slash.</summary>
    public bool AppendsSlash(NginxSettings settings) =>
        !IsDeclaredExpression(settings) && Match.Type != "Exact" && !Pattern.EndsWith('/');

    /// <summary>Returns whether the path makes ingress-nginx use regular expressions for its host.</summary>
    /// <remarks>A rewrite target that equals a plain prefix still differs from the location with the slash.</remarks>
    public bool NeedsRegex(NginxSettings settings) =>
        IsDeclaredExpression(settings) || (settings.UsesRegex && AppendsSlash(settings));

    /// <summary>Returns the expression that another proxy could read, or null. Kong marks one with "/~".</summary>
    public PathExpression? FindForeignExpression()
    {
        if (Pattern.StartsWith("/~/", StringComparison.Ordinal))
            return new PathExpression(Expression.SimplePrefix is ['/', '~', .. var rest] ? rest : "/");
        return Expression.IsSimple ? null : Expression;
    }

    private bool IsDeclaredExpression(NginxSettings settings) =>
        settings.DeclaresRegex || (settings.UsesRegex && settings.Rewrite?.Target != Pattern);
}
