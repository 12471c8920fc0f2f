using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Clarion.Api.Policies;
using Clarion.Routing.Addresses;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// Defines which clients may send a request, by identity and by network. Rate, connection and size limits are not
/// protection. Two values are equal if they have the same users, keys, servers and addresses.
/// </summary>
public sealed class Protection : IEquatable<Protection>
{
    /// <summary>The value of each setting, so that its users or ranges are read only once.</summary>
    private static readonly ConditionalWeakTable<object, Protection> BySetting = [];

    /// <summary>The checks that a client must all pass.</summary>
    private readonly HashSet<(string Kind, string Digest)> identities;

    /// <summary>The groups of logins, of each of which a client must pass one. They have only identities.</summary>
    private readonly Protection[][] choices;

    private readonly AddressSet deniedClients;

    /// <summary>The keys of <see cref="VerifiedHeaders"/>. Only <see cref="CoversWithHeaders"/> reads them.</summary>
    private readonly HashSet<string> headers;

    private Protection(
        IEnumerable<(string Kind, string Digest)> identities, AddressSet deniedClients, Protection[][]? choices = null,
        IEnumerable<string>? headers = null)
    {
        IsClosed = deniedClients.Contains(AddressSet.All);
        this.identities = IsClosed ? [] : [.. identities];
        this.choices = IsClosed ? [] : choices ?? [];
        this.deniedClients = deniedClients;
        this.headers = new HashSet<string>(IsClosed ? [] : headers ?? [], StringComparer.OrdinalIgnoreCase);
        Size = this.identities.Count + this.headers.Count + deniedClients.IntervalCount
            + this.choices.Sum(choice => choice.Sum(login => login.Size));
    }

    public static Protection Open { get; } = new([], AddressSet.Empty);

    public static Protection Closed { get; } = new([], AddressSet.All);

    /// <summary>Whether no request reaches a backend, as when a rule fails closed or has a direct response.</summary>
    public bool IsClosed { get; }

    /// <summary>Whether a client needs a password, a token, a session, a certificate or a server's approval.</summary>
    public bool RequiresIdentity => identities.Count > 0 || choices.Length > 0;

    public bool IsOpen => Size == 0;

    /// <summary>The number of requirements. The work of a comparison is proportional to it.</summary>
    internal int Size { get; }

    /// <summary>Returns the protection of a rule, including what it inherits from its port and its listener.</summary>
    /// <param name="policies">The value of <see cref="RoutingSnapshot.Policies"/>.</param>
    /// <remarks><see cref="GatewayPort.AllowedSources"/> is left out, because it can apply to another proxy.</remarks>
    public static Protection Create(
        IReadOnlyDictionary<string, ProxyPolicy> policies, GatewayPort port, GatewayListener listener, HttpRule rule)
    {
        ArgumentNullException.ThrowIfNull(listener);
        ArgumentNullException.ThrowIfNull(rule);
        var redirects = rule.Filters.Any(filter => filter.RequestRedirect is not null)
            || (rule.Policies ?? []).Any(name => policies.GetValueOrDefault(name)?.RegexRedirect is not null);
        if (rule.Backends.Count == 0 && !redirects)
            return Closed;
        return EffectivePolicy.Create(policies, port, listener, rule.Policies).Protection
            .And(CreateForFilters(listener, rule));
    }

    /// <summary>Returns what a client must pass to get the redirect or the fixed response of a rule.</summary>
    /// <param name="rule">The rule if its ExternalAuth filters precede the response, and otherwise null.</param>
    public static Protection CreateForLocalResponse(EffectivePolicy policy, GatewayListener listener, HttpRule? rule)
    {
        ArgumentNullException.ThrowIfNull(policy);
        ArgumentNullException.ThrowIfNull(listener);
        return Create(policy.Policies.Select(entry => entry.Policy with { DirectResponse = null }))
            .And(CreateForFilters(listener, rule));
    }

    /// <summary>Returns the protection of a TLS, TCP or UDP rule, to which only source ranges apply.</summary>
    public static Protection Create(
        IReadOnlyDictionary<string, ProxyPolicy> policies, GatewayPort port, GatewayListener listener, StreamRule rule)
    {
        ArgumentNullException.ThrowIfNull(rule);
        var effective = EffectivePolicy.Create(policies, port, listener, rule.Policies);
        return effective.DeniesAll || rule.Backends.Count == 0
            ? Closed
            : Combine(effective.Policies.Select(entry => GetOrCreate(entry.Policy.SourceRanges, CreateForRanges)));
    }

    /// <param name="policies">The policies from the lowest precedence to the highest. Their overrides apply.</param>
    public static Protection Create(IEnumerable<ProxyPolicy> policies)
    {
        var result = Open;
        var overrides = OverridableControls.None;
        var effective = new Stack<(string Name, ProxyPolicy Policy)>();
        foreach (var policy in policies.Reverse())
        {
            var remaining = EffectivePolicy.RemoveControls(policy, overrides & policy.Overridable);
            result = result.And(CreateForPolicy(remaining));
            effective.Push(("", remaining));
            overrides |= policy.Overrides;
        }

        var logins = BoundLogin.FindAll(effective);
        return result.And(Combine(BoundLogin.GetRequirements(logins).Select(CreateForAny)))
            .AddHeaders(logins.SelectMany(VerifiedHeaders.GetKeys));
    }

    /// <param name="validation">The settings for client certificates, or null if there are none.</param>
    public static Protection Create(ClientValidation? validation) => GetOrCreate(validation, CreateForCertificates);

    /// <param name="servers">The servers that must all allow a request, or null if there are none.</param>
    public static Protection CreateForServers(IEnumerable<AuthServer>? servers) =>
        Combine((servers ?? []).Select(
            server => GetOrCreate(server, CreateForServer).AddHeaders(VerifiedHeaders.GetKeys(server))));

    /// <summary>Returns the protection that has the requirements of all values.</summary>
    public static Protection Combine(IEnumerable<Protection> values) =>
        values.Aggregate(Open, (result, value) => result.And(value));

    /// <summary>Returns the protection that has the requirements of both values.</summary>
    public Protection And(Protection other)
    {
        ArgumentNullException.ThrowIfNull(other);
        if (other.IsOpen)
            return this;
        if (IsOpen)
            return other;
        return new Protection(
            identities.Concat(other.identities), deniedClients.Union(other.deniedClients),
            [.. choices, .. other.choices], headers.Concat(other.headers));
    }

    /// <summary>Returns whether another protection admits every client that this one admits.</summary>
    public bool Covers(Protection other)
    {
        ArgumentNullException.ThrowIfNull(other);
        return IsClosed
            || (other.identities.IsSubsetOf(identities) && deniedClients.Contains(other.deniedClients)
                && CoversChoices(other));
    }

    /// <summary>
    /// Returns whether this protection can take the place of another: it <see cref="Covers"/> it, and lets no client
    /// forge a header that the other's logins verify.
    /// </summary>
    public bool CoversWithHeaders(Protection other) => Covers(other) && (IsClosed || other.headers.IsSubsetOf(headers));

    public bool Equals(Protection? other) => other is not null && Covers(other) && other.Covers(this);

    public override bool Equals(object? obj) => Equals(obj as Protection);

    /// <remarks>The choices are left out, because one that another requirement implies makes no difference.</remarks>
    public override int GetHashCode() =>
        identities.Aggregate(deniedClients.IntervalCount, (hash, entry) => hash ^ entry.GetHashCode());

    /// <summary>Names the kinds of requirements, without any of their settings.</summary>
    public override string ToString()
    {
        if (IsClosed)
            return "admits no client";
        var kinds = identities.Select(entry => entry.Kind).Distinct().Order(StringComparer.OrdinalIgnoreCase).ToList();
        kinds.AddRange(choices.Select(DescribeChoice).Distinct().Order(StringComparer.OrdinalIgnoreCase));
        if (deniedClients.IntervalCount > 0)
            kinds.Add("source ranges");
        return IsOpen ? "open" : string.Join(", ", kinds);
    }

    private static string DescribeChoice(Protection[] choice) =>
        string.Join(" or ", choice.Select(login => login.ToString()).Order(StringComparer.OrdinalIgnoreCase));

    private static Protection GetOrCreate<T>(T? setting, Func<T, Protection> create)
        where T : class => setting is null ? Open : BySetting.GetValue(setting, _ => create(setting));

    /// <summary>Returns the requirements of a policy apart from its logins.</summary>
    private static Protection CreateForPolicy(ProxyPolicy policy) =>
        policy.DeniesAll || policy.DirectResponse is not null
            ? Closed
            : GetOrCreate(policy.SourceRanges, CreateForRanges);

    private static Protection CreateForAny(BoundLogin[] logins) =>
        logins.Select(CreateForLogin).Where(login => !login.IsClosed).ToArray() switch
        {
            [] => Closed,
            [var only] => only,
            var choice => new Protection([], AddressSet.Empty, [choice]),
        };

    private static Protection CreateForLogin(BoundLogin login) => login.Rule switch
    {
        BasicAuthRule users => GetOrCreate(users, CreateForUsers),
        JwtRule tokens => GetOrCreate(tokens, CreateForTokens),
        SignInRule => CreateForSignIn(login.SignIn!),
        AuthServer server => GetOrCreate(server, CreateForServer),
        _ => Closed,
    };

    /// <summary>Returns the requirements of a listener and a rule that do not come from a policy.</summary>
    private static Protection CreateForFilters(GatewayListener listener, HttpRule? rule) =>
        Create(listener.ClientValidation)
            .And(CreateForServers(listener.AuthServers))
            .And(CreateForServers(rule?.AuthServers))
            .And(rule is null ? Open : CreateForBackends(rule));

    /// <summary>If the backends differ, their servers neither cover another rule nor are covered by one.</summary>
    private static Protection CreateForBackends(HttpRule rule)
    {
        var values = rule.Backends.Select(backend => CreateForServers(backend.AuthServers)).Distinct().ToList();
        return values.Count > 1
            ? CreateIdentity("external authorization for some backends", rule.Route.Text, $"{rule.IsGrpc} {rule.Index}")
            : Combine(values);
    }

    private static Protection CreateForRanges(SourceRangeRule ranges)
    {
        var allowed = ranges.Allow is null ? AddressSet.All : AddressSet.Create(ranges.Allow);
        return new Protection([], allowed.Invert().Union(AddressSet.Create(ranges.Deny ?? [])));
    }

    private static Protection CreateForUsers(BasicAuthRule auth) => CreateIdentity(
        LoginKind.BasicAuth.Term, EncodeSet(auth.Users.Select(user => Encode([user.Key, user.Value]))),
        Encode(auth.Skip));

    private static Protection CreateForTokens(JwtRule jwt) => CreateForAllowList(
        LoginKind.Jwt.Term, Encode([jwt.Issuer, EncodeSet(jwt.Audiences), jwt.Jwks, jwt.JwksUrl, jwt.CaCertificates]),
        jwt.Allow);

    /// <summary>The provider is null if only a part of the policies is compared.</summary>
    private static Protection CreateForSignIn(BoundSignIn signIn)
    {
        var (_, rule, _, provider) = signIn;
        var login = Encode(
            [provider?.Issuer, provider?.ClientId, provider?.CaCertificates, $"{provider?.TrustsEmail}",
                Encode(rule.Skip)]);
        return CreateForAllowList(LoginKind.SignIn.Term, login, rule.Allow);
    }

    /// <summary>The list is a second requirement, so that a login for some users covers the one for all.</summary>
    private static Protection CreateForAllowList(string kind, string login, IReadOnlyList<AllowedUser>? allow)
    {
        var anyUser = CreateIdentity(kind, login);
        if (allow is null || allow.Any(entry => entry.AnyUser == true))
            return anyUser;
        var entries = allow.Select(
            entry => Encode([entry.Group, entry.Email, entry.EmailDomain, entry.Claim, entry.Value]));
        return anyUser.And(CreateIdentity(kind, login, EncodeSet(entries)));
    }

    /// <summary>A server's decision depends on what it receives, but not on what happens to its response.</summary>
    private static Protection CreateForServer(AuthServer server)
    {
        if (server.Name is null)
            return Closed;
        var settings = server.Settings;
        return CreateIdentity(
            LoginKind.ExternalAuth.Term, server.Name.Text, settings.Protocol, settings.Http?.Path,
            $"{server.HasFixedPath}", EncodeSet(settings.Http?.AllowedHeaders),
            EncodeSet(settings.Grpc?.AllowedHeaders), $"{settings.ForwardBody?.MaxSize}", server.Subrequest?.Target,
            server.Subrequest?.Host, server.Subrequest?.Method ?? "GET", EncodeSet(server.Subrequest?.Headers?.Remove),
            EncodeSet(server.Subrequest?.Headers?.Set?.Select(header => Encode([header.Name, header.Value]))),
            Encode(server.Skip));
    }

    private static Protection CreateForCertificates(ClientValidation validation)
    {
        var options = validation.Options ?? new ClientCertificateOptions();
        var isOptional = validation.AllowsInsecureFallback || options.AllowsMissingCertificate;

        // Only a verified certificate can match a subject pattern.
        if (isOptional && options.SubjectPattern is null)
            return Open;
        return CreateIdentity(
            "client certificate", validation.CaCertificates, options.SubjectPattern, $"{options.MaxIntermediates}");
    }

    private static Protection CreateIdentity(string kind, params string?[] settings)
    {
        var digest = SHA256.HashData(Encoding.UTF8.GetBytes(Encode(settings)));
        return new Protection([(kind, Convert.ToHexString(digest))], AddressSet.Empty);
    }

    private static string? EncodeSet(IEnumerable<string>? values) =>
        values is null ? null : Encode(values.Distinct().Order(StringComparer.Ordinal));

    private static string? Encode(LoginSkip? skip) => EncodeSet(skip?.Ranges.Select(range => range.ToString()));

    /// <summary>Prefixes each value with its length, so that different lists have different results.</summary>
    private static string Encode(IEnumerable<string?> values) =>
        string.Concat(values.Select(value => $"{value?.Length}:{value}"));

    private Protection AddHeaders(IEnumerable<string> keys) =>
        RequiresIdentity ? new Protection(identities, deniedClients, choices, headers.Concat(keys)) : this;

    /// <summary>A choice is weaker than each of its logins, and than a choice among fewer or stricter logins.</summary>
    private bool CoversChoices(Protection other)
    {
        foreach (var required in other.choices)
        {
            if (!IncludesAny(required) && !choices.Any(own => own.All(login => login.IncludesAny(required))))
                return false;
        }

        return true;
    }

    private bool IncludesAny(Protection[] logins) => logins.Any(login => login.identities.IsSubsetOf(identities));
}
