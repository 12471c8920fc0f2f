using System.Net;
using Clarion.Checks.Evaluation;
using Clarion.Commands.Check;
using Clarion.Health;
using Clarion.Model.Services;
using Clarion.Primitives;

namespace Clarion.Tests.Integration.Commands.Check;

/// <summary>Tests that a failed probe and the findings together report each cause once.</summary>
public sealed class ProbeFindingsTests
{
    private const string KnownCode = "Known";

    private static readonly ServiceName Web = new("shop", "web");

    [Theory]
    [InlineData(CheckReason.SynRefused, DiagnosticEffect.Down, KnownCode)]
    [InlineData(CheckReason.SynRefused, DiagnosticEffect.Degraded, $"{KnownCode} SynRefused")]
    [InlineData(CheckReason.ClientCannotConnect, DiagnosticEffect.Degraded, KnownCode)]
    [InlineData(CheckReason.ClientCannotConnect, DiagnosticEffect.Unverified, KnownCode)]
    [InlineData(CheckReason.ClientCannotConnect, DiagnosticEffect.None, "ClientCannotConnect")]
    public void Failed_probe_is_a_problem_unless_a_finding_explains_it(
        CheckReason reason, DiagnosticEffect effect, string expected)
    {
        var text = CheckReasons.Catalog[CheckReason.NoProbeTarget] with { Code = KnownCode };
        var known = HealthFinding.Create(effect, CauseRank.Node, text, null) with { Subject = Web.ToObjectId() };

        var findings = ProbeFindings.Merge([known.Diagnostic], [Fail(IPAddress.Loopback, reason, known)]);

        Assert.Equal(expected.Split(' '), findings.Where(finding => finding.IsError).Select(finding => finding.Code));
    }

    [Fact]
    public void Refused_port_of_a_dual_stack_Service_is_one_finding()
    {
        var finding = Assert.Single(ProbeFindings.Merge(
            [],
            [Fail(IPAddress.Loopback, CheckReason.SynRefused), Fail(IPAddress.IPv6Loopback, CheckReason.SynRefused)]));

        Assert.Equal(Web.ToObjectId(), finding.Subject);
        Assert.Contains("targetPort", finding.Fix, StringComparison.Ordinal);
    }

    private static CheckedSubject Fail(IPAddress address, CheckReason reason, params HealthFinding[] findings)
    {
        StepResult[] steps = [new StepResult(CheckStep.Client, StepStatus.Failed, "It failed.", reason)];
        return new CheckedSubject("Service", CheckResult.Conclude(steps, HealthState.Announced))
        {
            Service = Web,
            Address = IpAddress.From(address),
            Findings = findings,
        };
    }
}
