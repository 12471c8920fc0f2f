using Clarion.Api.Gateways;
using Clarion.Routing.Paths;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Admission;
using Clarion.Translation.Ingresses.Linking;
using Clarion.Translation.Ingresses.Ordering;

namespace Clarion.Translation.Ingresses.Building;

/// <summary>Converts the locations of a host into rules, and keeps their order.</summary>
/// <param name="hostPolicies">The name of the further policy that an Ingress needs on this host.</param>
/// <param name="requiresTls">The value of <see cref="HostCertificates.RequiresTls"/>.</param>
internal sealed class RuleBuilder(Dictionary<IngressState, string> hostPolicies, bool requiresTls)
{
    /// <param name="canaries">The canaries of the host, or null if there are none.</param>
    public List<HttpRule> Build(List<Location> locations, CanaryLinks? canaries) =>
    [
        .. from location in locations
           let main = Build(location)
           from rule in canaries?.Split(main, location) ?? [main]
           select rule,
    ];

    private static HttpRule CreateAction(Location location)
    {
        var (kind, ingress, path, _) = location;
        if (kind == LocationKind.Backend && ingress.IsUsable)
            return PathRules.Create(ingress, path, location.IsExpression);

        var rule = PathRules.CreateWithoutBackend(ingress, path);
        if (kind != LocationKind.SlashRedirect)
            return rule;
        var target = new HttpPathModifier("ReplaceFullPath", PathEncoding.Encode(path.Path));
        var redirect = new HttpRequestRedirect(Path: target, StatusCode: 301);
        return rule with { Filters = [new HttpRouteFilter("RequestRedirect", RequestRedirect: redirect)] };
    }

    private HttpRule Build(Location location)
    {
        List<string> policies = [.. GetHttpsPolicy(location.Ingress), .. GetPolicies(location)];
        return CreateAction(location) with
        {
            Matches = [new HttpRouteMatch(location.Match)],
            PrefixPrecedence = location.IsExpression ? location.Length : null,
            Policies = policies.Count > 0 ? policies : null,
        };
    }

    private IEnumerable<string> GetHttpsPolicy(IngressState ingress)
    {
        if (ingress.Settings.Redirects.RedirectsToHttps(requiresTls))
            return [IngressNames.HttpsRedirectPolicy];
        return requiresTls ? [IngressNames.CleartextPolicy] : [];
    }

    /// <summary>Returns the names of the policies, from the lowest precedence to the highest.</summary>
    private IEnumerable<string> GetPolicies(Location location)
    {
        var (kind, ingress, path, _) = location;
        var hostPolicy = hostPolicies.GetValueOrDefault(ingress);
        if (kind == LocationKind.Guard || !ingress.IsUsable || hostPolicy == IngressNames.DenyAllPolicy)
            return [IngressNames.DenyAllPolicy];

        var annotations = ingress.Policies!;
        if (kind == LocationKind.AppRoot)
            return [annotations.AppRoot!];

        string?[] names = kind switch
        {
            LocationKind.SlashRedirect => [annotations.SlashRedirect],
            _ when path.LeadsToSolver => [annotations.Challenge, annotations.FindRewriteName(path)],
            _ => [annotations.Main, annotations.FindRewriteName(path), hostPolicy],
        };
        var response = kind == LocationKind.NotFound ? IngressNames.NotFoundPolicy : null;
        return names.Append(response).OfType<string>().Concat(ingress.PolicyParts.Select(part => part.Name));
    }
}
