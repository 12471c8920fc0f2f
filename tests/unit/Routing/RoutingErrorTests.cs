using Clarion.Api.Gateways;
using Clarion.Translation.Reasons;

namespace Clarion.Tests.Unit.Routing;

public sealed class RoutingErrorTests
{
    [Fact]
    public void Combined_message_fits_into_a_condition_when_many_errors_are_long()
    {
        const int MaxConditionMessageLength = 32 * 1024;
        var longDetail = new string('x', 1_000);
        var errors = Enumerable.Range(0, 256)
            .Select(number => new RoutingError(RoutingReason.RefNotPermitted, $"{number} {longDetail}."))
            .ToList();

        Assert.InRange(RoutingError.Combine(errors)!.Message.Length, longDetail.Length, MaxConditionMessageLength);
        Assert.EndsWith(
            "Errors that are not shown: 240.", RoutingError.Combine(errors)!.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Listener_serves_its_valid_certificates_and_names_every_invalid_one()
    {
        var missing = Enumerable.Range(0, 60).Select(number => new SecretObjectReference($"missing-{number}")).ToList();
        var tls = new ListenerTls(
            CertificateRefs: [new("foreign", Namespace: "b"), new("one"), .. missing, new("two")]);
        var cluster = new RoutingTestCluster().AddGateway("front", "443")
            .ModifyListeners(listener => listener with { Protocol = "HTTPS", Tls = tls });
        cluster.Certificates[new("a", "one")] = new("chain 1", "key 1");
        cluster.Certificates[new("a", "two")] = new("chain 2", "key 2");

        var result = cluster.Translate();

        var conditions = result.Gateways[new("a", "front")].Listeners![0].Conditions;
        Assert.Equal(["True", "False", "True"], conditions.Take(3).Select(condition => condition.Status));
        Assert.All(
            missing.Select(reference => $"a/{reference.Name} ").Append("b/foreign"),
            name => Assert.Contains($"Secret {name}", conditions[1].Message, StringComparison.Ordinal));
        Assert.Equal(["a/one", "a/two"], result.Snapshot.Ports[0].Listeners[0].Certificates!);
        Assert.Equal(["a/one", "a/two"], result.Snapshot.Certificates.Keys);
    }
}
