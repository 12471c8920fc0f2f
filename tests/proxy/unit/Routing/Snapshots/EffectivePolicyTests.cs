using System.Net;
using Clarion.Api.Policies;
using Clarion.Routing.Snapshots;
using static Clarion.Tests.Unit.Routing.Snapshots.ProtectionTests;

namespace Clarion.Tests.Unit.Routing.Snapshots;

/// <summary>Tests how the access controls of a hidden rule combine with the policies of the selected rule.</summary>
public sealed class EffectivePolicyTests
{
    private readonly Dictionary<string, ProxyPolicy> policies = new()
    {
        ["class-provider"] = CreateProvider("https://class.example"),
        ["own-provider"] = CreateProvider("https://own.example"),
        ["staff"] = new ProxyPolicy { SignIn = new SignInRule([new AllowedUser("staff")]) },
        ["admins"] = new ProxyPolicy { SignIn = new SignInRule([new AllowedUser("admins")]) },
        ["class-ranges"] = CreateRanges("10.0.0.0/8") with { Overridable = OverridableControls.AllowList },
        ["own-ranges"] = CreateRanges("192.0.2.0/24") with { Overrides = OverridableControls.AllowList },
        ["either"] = CreateLogin("A", "bob") with { Jwt = new JwtRule("https://id.example"), LoginGroup = "g" },
        ["other-either"] = CreateLogin("A", "eve") with { Jwt = new JwtRule("https://b.example"), LoginGroup = "g" },
        ["login"] = CreateLogin("A", "ann"),
        ["same-login"] = CreateLogin("B", "ann") with { MaxBodyBytes = 1 },
    };

    [Theory]
    [InlineData("own-provider staff", "admins", "staff own-provider, admins class-provider")]
    [InlineData("staff", "own-provider admins", "staff class-provider, admins own-provider")]
    public void Each_sign_in_keeps_its_provider(string selected, string hidden, string expected)
    {
        var signIns = Combine("class-provider", selected, hidden).SignIns;

        Assert.Equal(expected, string.Join(", ", signIns.Select(entry => $"{entry.Name} {entry.ProviderName}")));
    }

    [Theory]
    [InlineData("own-ranges", "login")]
    [InlineData("login", "own-ranges")]
    public void Override_of_one_rule_does_not_apply_to_the_other(string selected, string hidden) =>
        Assert.False(Combine("class-ranges", selected, hidden).AllowsClient(IPAddress.Parse("192.0.2.1")));

    [Fact]
    public void Equal_controls_run_once_and_other_settings_stay_with_their_rule()
    {
        Assert.Equal(
            ["class-ranges", "login"],
            Combine("class-ranges", "login", "same-login").Policies.Select(entry => entry.Name));
        Assert.Null(Combine("class-provider", "staff", "same-login").Find(policy => policy.MaxBodyBytes));
    }

    [Fact]
    public void Logins_of_a_hidden_rule_follow_those_of_the_class() =>
        Assert.Equal(
            ["either", "either", "login"], Combine("either", "own-ranges", "login").Logins.Select(login => login.Name));

    [Theory]
    [InlineData("either", "either either")]
    [InlineData("other-either", "either either, other-either other-either")]
    public void Alternatives_of_a_hidden_rule_stay_a_separate_requirement(string hidden, string expected)
    {
        var requirements = BoundLogin.GetRequirements(Combine("class-ranges", "either", hidden).Logins);

        Assert.Equal(
            expected, string.Join(", ", requirements.Select(logins => string.Join(' ', logins.Select(l => l.Name)))));
    }

    private static ProxyPolicy CreateProvider(string issuer) =>
        new() { IdentityProvider = new IdentityProviderRule(issuer, "id", "secret", "openid", TimeSpan.FromHours(1)) };

    private EffectivePolicy Combine(string inherited, string selected, string hidden)
    {
        var port = new GatewayPort("a/a", 80, 80, []) { Policies = [inherited] };
        return EffectivePolicy.Create(policies, port, null, selected.Split(' '))
            .AddControls(EffectivePolicy.Create(policies, port, null, hidden.Split(' ')).Policies);
    }
}
