using Clarion.Api.Gateways;
using Clarion.Api.Policies;
using Clarion.Commands.Gateways;
using Clarion.Inspection.Findings;
using Clarion.Translation.Reasons;
using Clarion.Translation.Views;

namespace Clarion.Commands.Explain;

/// <summary>Builds the <c>clarion explain</c> report for a TrafficPolicy: its targets and its settings.</summary>
internal static class TrafficPolicyReport
{
    private static readonly Column[] TargetColumns =
        [new Column("TARGET", "target"), new Column("SECTION", "section"), new Column("STATE", "state")];

    public static async Task<CommandOutcome> CreateAsync(
        ClusterSession session, ClusterView cluster, GatewayView view, TrafficPolicy policy,
        CancellationToken cancellationToken)
    {
        var id = policy.Metadata.Key.ToObjectId("TrafficPolicy");
        var rules = view.Served.Rules.Where(rule => rule.Policies?.Contains(id) == true).ToList();
        if (policy.Spec is not { IdentityProvider: null, SignIn: null })
        {
            var failures = await ProxyFailures.QueryFailingRoutesAsync(session, view, cancellationToken);
            view = view with { Failures = failures };
        }

        Diagnostic[] findings =
        [
            .. GatewayFindings.CheckPods(view),
            .. TrafficPolicyFindings.FindForPolicy(view, policy),
            .. policy.Spec.SignIn is null ? [] : FindSignInProblems(view, rules),
        ];
        var settings = PolicyRedactor.GetSpec(policy)
            .Where(entry => entry.Key != "targetRefs" && entry.Value is not null)
            .Select(entry => new Cell[] { entry.Key, EffectivePolicyTable.CreateValueCell(entry.Value) });
        return ExplainCommand.CreateOutcome(
            [
                new TableSection("targets", TargetColumns, [.. CreateTargetRows(view, policy)])
                {
                    Title = $"TrafficPolicy {policy.Metadata.Key}",
                    IdentityColumnCount = 2,
                    EmptyText = "The gateway controller has not processed the policy.",
                },
                .. LoginTable.Create(view, rules, login => login.Provider == id || login.Policy == id),
            ],
            RouteReport.GetAdvice(cluster, view, findings, ProxyFailures.None),
            [
                new TableSection(
                    "settings", [new Column("FIELD", "field"), new Column("VALUE", "value")], [.. settings])
                {
                    Title = "Settings",
                    EmptyText = "The policy sets no field.",
                },
            ],
            [cluster.CreateNotCheckedSection(view.ReadErrors)],
            findings.Any(finding => finding.IsError));
    }

    /// <summary>Creates a table of all policies, with one row for each (policy, target) pair.</summary>
    public static TableSection CreateTable(GatewayView view) => new(
        "trafficPolicies",
        [new Column("POLICY", "policy"), .. TargetColumns],
        [
            .. from policy in view.TrafficPolicies
               from row in CreateTargetRows(view, policy)
               select (Cell[])[ObjectCells.CreateLink(policy.Metadata.Key.ToObjectId("TrafficPolicy")), .. row],
        ])
    {
        Title = "TrafficPolicies",
        IdentityColumnCount = 3,
    };

    /// <summary>The provider of a sign-in depends on the target, so only the routes show that it is unusable.</summary>
    private static IEnumerable<Diagnostic> FindSignInProblems(GatewayView view, List<ServedRule> rules) =>
        from route in rules.Select(rule => rule.Route).Distinct()
        let denials = (GatewayFindings.FindServedProblems(view, route) ?? [])
            .Where(problem => problem.Code == nameof(RoutingReason.PolicyNotEnforceable))
        from finding in denials.Concat(SignInFindings.FindForRoute(view, route))
        select finding;

    private static IEnumerable<Cell[]> CreateTargetRows(GatewayView view, TrafficPolicy policy) =>
        from target in view.GetTargets(policy)
        select new Cell[]
        {
            CreateTargetCell(target.AncestorRef),
            target.AncestorRef.SectionName,
            GatewayCommand.SummarizeConditions(target.Conditions, "accepted"),
        };

    /// <summary>A policy without targets reports on itself.</summary>
    private static Cell CreateTargetCell(ParentReference target) => target.Kind == "TrafficPolicy"
        ? Cell.None
        : ObjectCells.CreateLink(new ObjectId(target.Kind ?? "", target.Namespace ?? "", target.Name));
}
