using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Parsing;

namespace Clarion.Translation.Ingresses.Ordering;

/// <summary>A path with the meaning that it has on its host, like a <c>location</c> block of nginx.</summary>
internal sealed record Location(LocationKind Kind, IngressState Ingress, PathSpec Path, HttpPathMatch Match)
{
    public bool IsExact => Match.Type == "Exact";

    public bool IsExpression => Match.Type == MatchTypes.RegexPrefix;

    /// <summary>Whether the location comes from <c>spec.defaultBackend</c>.</summary>
    public bool IsDefaultBackend => Path == Ingress.DefaultBackend;

    /// <summary>Whether the location is meant to send its requests to an application.</summary>
    public bool Forwards => Kind == LocationKind.Backend && !Ingress.Settings.RedirectsAll
        && Path is { Service: not null, LeadsToSolver: false };

    /// <summary>The source of a location of the kind <see cref="LocationKind.Snippet"/>, or null.</summary>
    public HostSnippetRule? Snippet { get; init; }

    /// <summary>The precedence of a snippet's or a moved location, or null if its length decides.</summary>
    public int? Precedence { get; init; }

    /// <summary>The expression of a moved location if it replaces that of the path, or null.</summary>
    public PathExpression? Expression { get; init; }

    /// <summary>Whether the location is a snippet's prefix on a host whose root is an expression.</summary>
    public bool FollowsAllPaths => Precedence < 0;

    /// <summary>Whether the location has no effect. A denial applies even to the requests that it loses.</summary>
    public bool IsUnreachable => FollowsAllPaths && !Snippet!.Rule.IsDenial;

    /// <summary>The length with which the location competes for precedence, in characters.</summary>
    public int Length => Precedence ?? Match.Type switch
    {
        MatchTypes.RegexPrefix => Path.Pattern.Length,
        "PathPrefix" => Path.Stem.Length,
        _ => Match.Value!.Length,
    };

    /// <summary>The text with which every matching path starts.</summary>
    public string LiteralStart => IsExpression ? Path.Expression.SimplePrefix : Match.Value!;

    /// <summary>The name of the location in messages.</summary>
    public string Description => IsDefaultBackend ? "default backend" : $"path {UserText.Quote(Path.Pattern)}";

    /// <summary>Compares the location with a canonical path. The result is false if the meter is exhausted.</summary>
    public bool Matches(string path, MatchMeter meter) => (Expression ?? Path.Expression).Matches(Match, path, meter);
}

/// <summary>The ways in which a <see cref="Location"/> handles its requests.</summary>
internal enum LocationKind
{
    /// <summary>The annotations of the Ingress apply, and the path's backend receives the requests.</summary>
    Backend,

    /// <summary>The annotations of the Ingress apply, and the response is 404.</summary>
    NotFound,

    /// <summary>A protected path cannot be served, and its requests must not reach a less specific location.</summary>
    Guard,

    /// <summary>The request for <c>/path</c> is redirected to <c>/path/</c>.</summary>
    SlashRedirect,

    /// <summary>The request for <c>/</c> is redirected to the annotation <c>app-root</c>.</summary>
    AppRoot,

    /// <summary>A location of a snippet responds.</summary>
    Snippet,
}

/// <summary>A location, and the earlier location that receives its requests.</summary>
internal sealed record LocationConflict(Location Loser, Location Winner)
{
    /// <summary>Whether the winner comes first only because it is protected.</summary>
    public bool IsForProtection { get; init; }
}
