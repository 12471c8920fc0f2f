using System.Net;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// The policies that apply to a request or connection. Access controls and headers are cumulative
/// (<see cref="GetAll"/>). For the other settings, the most specific policy wins (<see cref="Find"/>).
/// An overridden control (<see cref="ProxyPolicy.Overrides"/>) is absent from its policy.
/// </summary>
public sealed class EffectivePolicy
{
    private EffectivePolicy(ImmutableArray<(string Name, ProxyPolicy Policy)> policies) => Policies = policies;

    public static EffectivePolicy Empty { get; } = new([]);

    /// <summary>The policies with their keys in the snapshot, from the lowest precedence to the highest.</summary>
    public ImmutableArray<(string Name, ProxyPolicy Policy)> Policies { get; }

    /// <summary>Whether every request and connection must be rejected.</summary>
    public bool DeniesAll => Policies.Any(entry => entry.Policy.DeniesAll);

    public Protection Protection => field ??= Protection.Create(Policies.Select(entry => entry.Policy));

    /// <summary>The logins of all kinds, the least specific first.</summary>
    public IReadOnlyList<BoundLogin> Logins => field ??= BoundLogin.FindAll(Policies);

    /// <summary>Whether a login is an alternative to another one.</summary>
    public bool HasLoginGroups => Policies.Any(entry => entry.Policy.LoginGroup is not null);

    /// <summary>The sign-ins, the least specific first. Each has a usable provider.</summary>
    public IEnumerable<BoundSignIn> SignIns => BoundSignIn.FindAll(Policies);

    /// <summary>Combines the policies of a port, a listener and a rule.</summary>
    /// <param name="policies">The value of <see cref="RoutingSnapshot.Policies"/>.</param>
    /// <param name="rulePolicies">The policies of the HTTP rule or stream rule, or null if there are none.</param>
    /// <param name="isForSolver">Whether the overridable logins of the port are skipped.</param>
    /// <remarks>A missing policy fails closed, and so does one with a sign-in that has no provider.</remarks>
    public static EffectivePolicy Create(
        IReadOnlyDictionary<string, ProxyPolicy> policies,
        GatewayPort port,
        GatewayListener? listener,
        IReadOnlyList<string>? rulePolicies,
        bool isForSolver = false)
    {
        ArgumentNullException.ThrowIfNull(port);
        if (port.Policies is null && listener?.Policies is null && rulePolicies is null)
            return Empty;
        return Resolve(
            policies, [.. port.Policies ?? [], .. listener?.Policies ?? [], .. rulePolicies ?? []],
            isForSolver ? port.Policies : null);
    }

    /// <summary>
    /// Returns false if <see cref="DeniesAll"/> is set or any policy's source ranges exclude a client.
    /// </summary>
    public bool AllowsClient(IPAddress client)
    {
        foreach (var (_, policy) in Policies)
        {
            if (policy.DeniesAll || policy.SourceRanges?.Allows(client) == false)
                return false;
        }

        return true;
    }

    /// <summary>Returns a setting of all policies that have it, the least specific first.</summary>
    public List<(string Name, T Value)> GetAll<T>(Func<ProxyPolicy, T?> getSetting)
        where T : class =>
    [
        .. from entry in Policies
           let setting = getSetting(entry.Policy)
           where setting is not null
           select (entry.Name, setting),
    ];

    /// <summary>Returns a setting of the most specific policy that has it, or null.</summary>
    /// <typeparam name="T">A reference type or a nullable value type.</typeparam>
    public T? Find<T>(Func<ProxyPolicy, T?> getSetting) =>
        Policies.Select(entry => getSetting(entry.Policy)).LastOrDefault(setting => setting is not null);

    /// <summary>Returns these policies with the access controls of others that they do not already imply.</summary>
    /// <param name="others">The policies of another rule, from the lowest precedence to the highest.</param>
    /// <remarks>
    /// The logins come last, so that a tenant's server follows those of the class, and each sign-in brings its
    /// provider. The other controls get the lowest precedence. Neither side can therefore override a control of the
    /// other, or supply its provider.
    /// </remarks>
    public EffectivePolicy AddControls(IEnumerable<(string Name, ProxyPolicy Policy)> others)
    {
        ArgumentNullException.ThrowIfNull(others);
        var controls = new List<(string Group, (string Name, ProxyPolicy Policy) Entry)>();
        (string Name, ProxyPolicy Policy)? provider = null;
        foreach (var (name, policy) in others)
        {
            if (policy.IdentityProvider is { } rule)
                provider = (name, new ProxyPolicy { IdentityProvider = rule });

            // The entries of a group have a meaning only together.
            var group = policy.LoginGroup ?? name;
            if (policy.SignIn is not null && provider is { } nearest)
                controls.Add((group, nearest));
            var loginGroup = policy.LoginGroup is null ? null : GetUnusedGroupName(group);
            controls.Add((group, (name, policy.GetAccessControls() with { LoginGroup = loginGroup })));
        }

        var added = controls.GroupBy(control => control.Group, control => control.Entry)
            .Where(entries => !Protection.CoversWithHeaders(Protection.Create(entries.Select(entry => entry.Policy))))
            .SelectMany(entries => entries).ToList();
        if (added.Count == 0)
            return this;

        // The result can be added to further policies, which needs each login together with its header changes.
        if (Policies.IsEmpty)
            return new EffectivePolicy([.. added]);
        var logins = added.Select(entry => (entry.Name, Policy: entry.Policy.GetLoginSettings()));
        var rest = added.Select(entry => (entry.Name, Policy: entry.Policy.WithoutLoginSettings()));
        return new EffectivePolicy([.. rest.Where(HasSettings), .. Policies, .. logins.Where(HasSettings)]);

        static bool HasSettings((string Name, ProxyPolicy Policy) entry) => entry.Policy != new ProxyPolicy();
    }

    /// <summary>Returns the policies without the allow lists that an Ingress may replace.</summary>
    public EffectivePolicy WithoutOverridableAllowLists() => new(
    [
        .. Policies.Select(entry =>
            (entry.Name, RemoveControls(entry.Policy, entry.Policy.Overridable & OverridableControls.AllowList))),
    ]);

    /// <summary>Returns the policies without some of their logins.</summary>
    /// <param name="isRemoved">Receives the key of a policy and one of its logins.</param>
    public EffectivePolicy WithoutLogins(Func<string, ILoginRule, bool> isRemoved) => new(
        [.. Policies.Select(entry => (entry.Name, entry.Policy.WithoutLogins(rule => isRemoved(entry.Name, rule))))]);

    /// <param name="skipped">The policies whose overridable logins are skipped, or null.</param>
    /// <remarks>In <see cref="Create"/>, the closure would also be allocated for routes without policies.</remarks>
    private static EffectivePolicy Resolve(
        IReadOnlyDictionary<string, ProxyPolicy> policies, string[] names, IReadOnlyList<string>? skipped)
    {
        var resolved = new List<(string Name, ProxyPolicy Policy)>(names.Length);
        var overrides = OverridableControls.None;
        var seen = new HashSet<string>(StringComparer.Ordinal);
        foreach (var name in Enumerable.Reverse(names))
        {
            // A policy with several targets applies once, with the precedence of its most specific target. A provider
            // serves the sign-ins of each of its levels.
            var policy = policies.GetValueOrDefault(name) ?? ProxyPolicy.DenyAll;
            if (!seen.Add(name) && policy.IdentityProvider is null)
                continue;
            if (skipped?.Contains(name) == true)
                overrides |= OverridableControls.Logins;
            resolved.Add((name, RemoveControls(policy, overrides & policy.Overridable)));
            overrides |= policy.Overrides;
        }

        resolved.Reverse();
        foreach (var signIn in BoundSignIn.FindAll(resolved).Where(entry => !entry.HasUsableProvider).ToList())
            resolved[resolved.FindIndex(entry => entry.Name == signIn.Name)] = (signIn.Name, ProxyPolicy.DenyAll);
        return new EffectivePolicy([.. resolved]);
    }

    internal static ProxyPolicy RemoveControls(ProxyPolicy policy, OverridableControls controls)
    {
        if (controls.HasFlag(OverridableControls.AllowList))
        {
            var denied = policy.SourceRanges?.Deny;
            policy = policy with { SourceRanges = denied is null ? null : new SourceRangeRule(Deny: denied) };
        }

        if (controls.HasFlag(OverridableControls.BodySize))
            policy = policy with { MaxBodyBytes = null };
        if (controls.HasFlag(OverridableControls.Logins))
            policy = policy.WithoutLogins(_ => true);
        return policy;
    }

    /// <summary>Renames a group that these policies also have, because a request needs a login of each.</summary>
    private string GetUnusedGroupName(string name)
    {
        while (Policies.Any(entry => entry.Policy.LoginGroup == name))
            name = $"hidden {name}";
        return name;
    }
}
