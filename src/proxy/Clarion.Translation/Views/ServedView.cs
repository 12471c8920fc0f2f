using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Clarion.Api.Gateways;
using Clarion.Routing.Patterns;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;

namespace Clarion.Translation.Views;

/// <summary>
/// The gateway controller's read-only description of what it has configured the proxies to serve. The view shares no
/// type with the routing snapshot, so it has no field that could hold a private key, a password hash or a session key.
/// </summary>
/// <param name="Objects">Every object that the controller has translated.</param>
/// <param name="Rules">One entry for each rule and each listener that serves it.</param>
/// <param name="Certificates">The certificates by the names in <see cref="ServedRule.Certificates"/>.</param>
public sealed record ServedView(
    IReadOnlyList<ServedObject> Objects,
    IReadOnlyList<ServedRule> Rules,
    IReadOnlyDictionary<BackendId, ServedBackend> Backends,
    IReadOnlyDictionary<string, CertificateSummary> Certificates)
{
    /// <summary>The URL path on the gateway controller's health port.</summary>
    public const string Path = "/served";

    /// <summary>The limit for <see cref="Rules"/>, which bounds the memory that a request needs.</summary>
    public const int MaxRules = 100_000;

    /// <summary>Whether the controller is the leader, from which the proxies get their configuration.</summary>
    public bool IsLeader { get; init; }

    /// <summary>Whether the controller runs with <c>--ingress</c>.</summary>
    public bool ServesIngress { get; init; }

    /// <summary>The number of assigned domains, or null if multi-tenancy is off.</summary>
    public int? DomainCount { get; init; }

    /// <summary>Whether rules were omitted because of <see cref="MaxRules"/>.</summary>
    public bool IsTruncated { get; init; }

    /// <summary>The logins by the indexes in <see cref="ServedRule.Logins"/>, or null if there are none.</summary>
    public IReadOnlyList<ServedLogin>? Logins { get; init; }

    /// <summary>The effective policy of the rules or listeners that the <see cref="ServedQuery"/> selects.</summary>
    public IReadOnlyList<ServedScope>? Scopes { get; init; }

    /// <summary>The result of each rule for <see cref="ServedQuery.Url"/>, or null if the query has no URL.</summary>
    public IReadOnlyList<RuleMatch>? Matches { get; init; }
}

/// <summary>The optional details of a <see cref="ServedView"/>, which are too large to send for all objects.</summary>
/// <param name="Subject">The Gateway, route or Ingress whose effective policy to return, or the default.</param>
/// <param name="Url">The HOST/PATH of a GET request to match against the rules, or null.</param>
public sealed record ServedQuery(ObjectId Subject = default, string? Url = null)
{
    public static ServedQuery None { get; } = new();

    /// <param name="getParameter">Returns a parameter of <see cref="ToQueryString"/>, or null if it is missing.</param>
    public static ServedQuery Parse(Func<string, string?> getParameter) =>
        new(ObjectId.Parse(getParameter("object")), getParameter("url") is { Length: > 0 } url ? url : null);

    public string ToQueryString() =>
        $"?object={Uri.EscapeDataString(ObjectIdConverter.Format(Subject))}&url={Uri.EscapeDataString(Url ?? "")}";
}

/// <summary>The result for one object. The optional properties apply only to some kinds.</summary>
public sealed record ServedObject(ObjectId Id, IReadOnlyList<ServedProblem> Problems)
{
    /// <summary>The status of a route for each of its Clarion parents.</summary>
    public IReadOnlyList<RouteParentStatus>? Parents { get; init; }

    /// <summary>The status of a TrafficPolicy for each of its targets.</summary>
    public IReadOnlyList<PolicyAncestorStatus>? Targets { get; init; }

    /// <summary>The Service through which clients reach an IngressClass.</summary>
    public ObjectId? Service { get; init; }

    /// <summary>The IPs of an IngressClass.</summary>
    public IReadOnlyList<string>? Addresses { get; init; }

    /// <summary>The <c>loadBalancerClass</c> that a new Service of a Gateway or IngressClass would get.</summary>
    public string? LoadBalancerClass { get; init; }

    /// <summary>Whether the status of an Ingress is left to ingress-nginx.</summary>
    public bool LeavesStatus { get; init; }

    /// <summary>A sentence that names a Service which the <c>auth-url</c> of an Ingress could select.</summary>
    public string? AuthAdvice { get; init; }
}

/// <summary>A <see cref="Diagnostic"/> in the form in which it is sent. Its subject is the enclosing object.</summary>
public sealed record ServedProblem(
    string Code,
    string Message,
    string Fix,
    DiagnosticSeverity Severity,
    DiagnosticEffect Effect,
    string Field,
    ObjectId Related);

/// <summary>A rule on one listener.</summary>
/// <param name="Route">The route or Ingress.</param>
/// <param name="Owner">The Gateway or IngressClass.</param>
/// <param name="Listener">The name of the listener. That of a ListenerSet is NAMESPACE/SET/NAME.</param>
/// <param name="Port">The port to which clients connect.</param>
/// <param name="Hosts">
/// The hostnames that both the listener and the rule match. Each is exact, a wildcard, or <see cref="AnyHost"/>.
/// </param>
/// <param name="Name">A description of the rule that is unique within its route, such as <c>rule 0 on ...</c>.</param>
/// <param name="Backends">The backends. There are none if the proxy always responds itself.</param>
/// <param name="Protection">The kinds of requirements that a client must meet, <c>open</c> or a fixed response.</param>
public sealed record ServedRule(
    ObjectId Route,
    ObjectId Owner,
    string Listener,
    int Port,
    ServedProtocol Protocol,
    IReadOnlyList<string> Hosts,
    string Name,
    RuleAction Action,
    IReadOnlyList<BackendShare> Backends,
    string Protection)
{
    /// <summary>The entry of <see cref="Hosts"/> for a rule that matches every host.</summary>
    public const string AnyHost = Routing.Snapshots.SiteNames.AnyHost;

    /// <summary>The conditions of an HTTP rule, with nginx's modifiers for paths, such as <c>=/cart</c>.</summary>
    public string? Match { get; init; }

    /// <summary>The path of an HTTP rule's first match, or a sample for its regular expression.</summary>
    public string? Path { get; init; }

    /// <summary>
    /// Whether a plain GET request for <see cref="Path"/> may not match, because the rule's expression has no sample,
    /// or the rule requires a method, a header, a query parameter or gRPC.
    /// </summary>
    public bool IsConditional { get; init; }

    /// <summary>Whether a regular expression redirects only some of the rule's paths.</summary>
    public bool RedirectsSomePaths { get; init; }

    /// <summary>The status code of <see cref="RuleAction.Respond"/>, or null.</summary>
    public int? FixedStatus { get; init; }

    /// <summary>Whether the rule matches only the paths of HTTP-01 challenges.</summary>
    public bool ServesChallenges { get; init; }

    /// <summary>Whether a client needs a password, a token, a certificate or the approval of a server.</summary>
    public bool RequiresIdentity { get; init; }

    /// <summary>The listener's keys in <see cref="ServedView.Certificates"/>, or null if it presents none.</summary>
    public IReadOnlyList<string>? Certificates { get; init; }

    /// <summary>Whether the listener requests a client certificate.</summary>
    public bool RequestsClientCertificate { get; init; }

    /// <summary>Whether the access log omits the rule's requests.</summary>
    public bool IsUnlogged { get; init; }

    /// <summary>The backends that must authorize each request, or null if there are none.</summary>
    public IReadOnlyList<BackendId>? AuthBackends { get; init; }

    /// <summary>The path on the rule's own host at which an authorization server signs users in, or null.</summary>
    public string? SignInPath { get; init; }

    /// <summary>The rule's indexes in <see cref="ServedView.Logins"/>, or null if there are none.</summary>
    public IReadOnlyList<int>? Logins { get; init; }

    /// <summary>Why the skipped ranges of the logins have no effect on this port, as a clause, or null.</summary>
    public string? LoginSkipObstacle { get; init; }

    /// <summary>The TrafficPolicies that apply to the rule, or null if there are none.</summary>
    public IReadOnlyList<ObjectId>? Policies { get; init; }

    /// <summary>Converts the proxies' name for a Gateway or IngressClass to an <see cref="Owner"/>.</summary>
    public static ObjectId GetOwner(string gateway) => new QualifiedName(gateway) switch
    {
        { Kind: "IngressClass" } name => new ObjectId("IngressClass", name.Name.ToString()),
        var name => name.ToObjectId("Gateway"),
    };
}

/// <summary>A login that has an allow list, skipped ranges or an alternative. Many rules can share it.</summary>
/// <param name="Kind">The term for the login in <see cref="ServedRule.Protection"/>.</param>
/// <param name="Allow">The entries in the syntax of the annotation, or null if the login admits all its users.</param>
/// <param name="SkippedRanges">The CIDRs of the clients that skip the login, or null.</param>
public sealed record ServedLogin(string Kind, IReadOnlyList<string>? Allow, IReadOnlyList<string>? SkippedRanges)
{
    /// <summary>The TrafficPolicy that requires the login. It is empty for an annotation.</summary>
    public ObjectId Policy { get; init; }

    /// <summary>The TrafficPolicy with the identity provider of a sign-in. It is empty for other logins.</summary>
    public ObjectId Provider { get; init; }

    /// <summary>The issuer of that provider, or null.</summary>
    public string? Issuer { get; init; }

    /// <summary>The host of that provider's <c>redirectURL</c>, or null.</summary>
    public string? RedirectHost { get; init; }

    /// <summary>The number that the logins share of which one is enough, or null if this login is required.</summary>
    public int? Group { get; init; }

    [JsonIgnore]
    public bool IsSignIn => !Provider.IsEmpty;
}

/// <summary>The protocol of a listener.</summary>
public enum ServedProtocol
{
    Http,
    Https,

    /// <summary>TLS that is passed through, or that is terminated without HTTP processing.</summary>
    Tls,
    Tcp,
    Udp,
}

/// <summary>The action that the proxies take for the traffic that a rule matches.</summary>
public enum RuleAction
{
    Forward,

    /// <summary>The proxy redirects the client.</summary>
    Redirect,

    /// <summary>The proxy sends a fixed response.</summary>
    Respond,

    /// <summary>The proxy rejects all traffic, because an access control cannot be enforced.</summary>
    FailClosed,
}

/// <summary>A backend of a rule and its weight.</summary>
/// <param name="Name">The key in <see cref="ServedView.Backends"/>, or null if the backend is invalid.</param>
public sealed record BackendShare(BackendId? Name, int Weight);

/// <summary>The endpoints of a backend.</summary>
/// <param name="ExternalHost">The DNS name that the proxies resolve instead of using endpoints, or null.</param>
public sealed record ServedBackend(int ReadyEndpoints, string? ExternalHost);

/// <summary>The fields of a leaf certificate that every TLS client can see.</summary>
/// <param name="Secret">The NAMESPACE/NAME of its Secret.</param>
/// <param name="IsDefault">Whether it is the default certificate of an IngressClass.</param>
/// <param name="Names">The DNS names, in lowercase.</param>
public sealed record CertificateSummary(
    string? Secret, bool IsDefault, IReadOnlyList<string> Names, DateTimeOffset NotAfter)
{
    /// <summary>The leaf's issuer if the chain does not contain it. It is a private root or an intermediate.</summary>
    public string? UnsentIssuer { get; init; }

    /// <summary>Whether <see cref="UnsentIssuer"/> is known to be an intermediate, which clients need.</summary>
    public bool LacksIntermediate { get; init; }

    /// <summary>Whether the gateway controller has generated the certificate, so that no client verifies it.</summary>
    [JsonIgnore]
    public bool IsSelfSigned => IsDefault && Secret?.Split('/')[^1] == IngressNames.AuthoritySecret;

    /// <summary>Returns whether the certificate covers a host, or at least one of the names of a wildcard.</summary>
    public bool Covers(string host) => host == ServedRule.AnyHost
        || Names.Contains(HostKey.GetWildcard(host))
        || Names.Any(name => HostnameMatcher.Covers(host, name));
}

/// <summary>The effective policy of one rule or listener.</summary>
public sealed record ServedScope(string Name, IReadOnlyList<PolicySetting> Settings);

/// <summary>A field of the effective policy of one listener or rule.</summary>
/// <param name="Field">The name of the field in a TrafficPolicy, or a name in the same style.</param>
/// <param name="Origin">The policy, annotations or field from which the setting comes.</param>
/// <param name="Value">The value from the policy or annotation without credentials, or null if it is not shown.</param>
public sealed record PolicySetting(string Field, string Origin, JsonNode? Value, bool IsOverridden)
{
    /// <summary>The NAMESPACE/NAME of the TrafficPolicy, or null for a setting of the Ingress itself.</summary>
    public string? Policy { get; init; }
}

/// <summary>The result of matching a request against one rule for its host.</summary>
public sealed record RuleMatch(ServedRule Rule, MatchResult Result);

/// <summary>The outcome of a <see cref="RuleMatch"/>.</summary>
public enum MatchResult
{
    /// <summary>The proxies select the rule.</summary>
    Selected,

    /// <summary>The rule wins, but the request is rejected because a backend could read its path differently.</summary>
    AmbiguousPath,

    /// <summary>The rule matches, but another rule takes precedence.</summary>
    Outranked,

    /// <summary>The path matches, but the rule requires another method, a header, a query parameter or gRPC.</summary>
    OtherConditions,
    OtherPath,
}
