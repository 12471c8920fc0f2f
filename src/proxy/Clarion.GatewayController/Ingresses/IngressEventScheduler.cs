using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Hosting.Loops;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Events;
using Clarion.Routing.Collections;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Reasons;
using Microsoft.Extensions.Logging;

namespace Clarion.GatewayController.Ingresses;

/// <summary>
/// Decides when the problems of Ingresses, IngressClasses and the targets of other products' policies are reported as
/// Warning Events. An instance belongs to one leadership term.
/// </summary>
internal sealed class IngressEventScheduler
{
    /// <summary>The limit for the Events of all namespaces in one <see cref="Interval"/>.</summary>
    internal const int MaxEventsPerInterval = 20;

    /// <summary>
    /// The limit for one object's problems. It is what the recorder's rate limit allows per <see cref="RepeatAfter"/>.
    /// </summary>
    internal const int MaxProblemsPerObject = 10;

    /// <summary>The time after which a problem is reported again. By default, Events expire after one hour.</summary>
    internal static readonly TimeSpan RepeatAfter = TimeSpan.FromMinutes(50);

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The time of the last Event for each problem. Only the current problems are kept.</summary>
    private Dictionary<(ObjectReference Target, Diagnostic Problem), Instant> reported = [];

    /// <summary>Records the Events until the leadership term ends.</summary>
    public static Task RunAsync(
        KubernetesClient client, TranslationLoop translation, ProxyMonitor proxies,
        TimeProvider time, ILogger logger, CancellationToken cancellationToken)
    {
        var recorder = new EventRecorder(client, new EventSource("clarion-gateway-controller"), time, logger);
        return Supervisor.RunTogetherAsync(cancellationToken, recorder.RunAsync, ScheduleAsync);

        async Task ScheduleAsync(CancellationToken token)
        {
            var scheduler = new IngressEventScheduler();
            while (true)
            {
                await Task.Delay(Interval, time, token);
                var results = translation.LeaderResult?.Ingresses ?? IngressResults.Empty;
                var otherProblems = ForeignPolicyEvents.Find(translation.LeaderResult).Concat(proxies.Problems);
                foreach (var (target, problem) in scheduler.TakeDue(results, Instant.Now(time), otherProblems))
                    recorder.Record(target, EventSeverity.Warning, problem.Code, DiagnosticText.Format(problem));
            }
        }
    }

    /// <summary>Returns the Events for one interval. The namespaces take turns, and new problems come first.</summary>
    /// <param name="otherProblems">Further problems, with only a few for each object.</param>
    public List<(ObjectReference Target, Diagnostic Problem)> TakeDue(
        IngressResults results, Instant now,
        IEnumerable<(ObjectReference Target, Diagnostic Problem)>? otherProblems = null)
    {
        var classProblems = results.Classes.Values.SelectMany(
            result => Select(ObjectReference.Create(Kinds.IngressClass, result.Service.Class), result.Problems));
        var ingressProblems = results.WithProblems.Values.SelectMany(
            result => Select(ObjectReference.Create(Kinds.Ingress, result.Ingress), result.Problems));

        var current = classProblems.Concat(ingressProblems).Concat(otherProblems ?? []).ToList();
        reported = current.Where(reported.ContainsKey).ToDictionary(entry => entry, entry => reported[entry]);
        var due = current.Where(entry => !reported.TryGetValue(entry, out var last) || now - last >= RepeatAfter)
            .OrderBy(reported.ContainsKey)
            .Interleave(entry => entry.Target.Namespace ?? "")
            .Take(MaxEventsPerInterval)
            .ToList();
        foreach (var entry in due)
            reported[entry] = now;
        return due;
    }

    private static IEnumerable<(ObjectReference Target, Diagnostic Problem)> Select(
        ObjectReference target, IReadOnlyList<Diagnostic> allProblems)
    {
        var problems = allProblems.Where(problem => problem.Code != nameof(RoutingReason.SettingAcknowledged)).ToList();
        var omittedCount = problems.Count - MaxProblemsPerObject;
        if (omittedCount > 0)
        {
            var last = problems[MaxProblemsPerObject - 1];
            problems[MaxProblemsPerObject - 1] =
                last with { Detail = $"{last.Message} Problems that are not shown: {omittedCount}." };
        }

        return problems.Take(MaxProblemsPerObject).Select(problem => (target with { ResourceVersion = null }, problem));
    }
}
