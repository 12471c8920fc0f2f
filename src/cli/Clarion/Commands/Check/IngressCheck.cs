using Clarion.Api.Networking;
using Clarion.Checks.Evaluation;
using Clarion.Commands.Explain;
using Clarion.Inspection.Findings;
using Clarion.Routing.Paths;
using Clarion.Translation.Ingresses;

namespace Clarion.Commands.Check;

/// <summary>Checks the configuration of one Ingress, and sends a request for each of its hosts.</summary>
internal sealed class IngressCheck
{
    /// <summary>The limit for the hosts of one Ingress, whose requests are sent at the same time.</summary>
    private const int MaxHosts = 8;

    private readonly GatewayView view;
    private readonly IngressResult result;
    private readonly List<ServedRule> hostRules;

    private IngressCheck(GatewayView view, IngressResult result, ServiceView service)
    {
        this.view = view;
        this.result = result;
        Service = service;

        // Only the literal start of a regular expression can be requested, and it may not match.
        hostRules =
        [
            .. view.IngressRules[result.Ingress.Metadata.Key].OrderBy(rule => rule.IsPattern)
                .DistinctBy(rule => rule.Host),
        ];
    }

    /// <summary>The Service of the Ingress's class.</summary>
    public ServiceView Service { get; }

    /// <summary>The hostname for the requests of step 5, or null if the Ingress names none.</summary>
    public string? Hostname => hostRules.Select(GetHostname).FirstOrDefault(name => name is not null);

    /// <summary>A sentence for each part that is not verified.</summary>
    public IEnumerable<string> Gaps => hostRules.Count > MaxHosts
        ? [.. view.ReadErrors, $"Requests were sent for only {MaxHosts} of the {hostRules.Count} hosts."]
        : view.ReadErrors;

    /// <returns>The check, or the outcome if the Ingress does not exist or nothing can be tested.</returns>
    public static async Task<(IngressCheck? Check, CommandOutcome? Error)> CreateAsync(
        ClusterSession session, DryRun dryRun, RoutingObjectArgument subject, CancellationToken cancellationToken)
    {
        var view = await new GatewayReader(session, cancellationToken).ReadAvailableAsync(subject);
        var (match, error) = ExplainCommand.FindObject(session, view, subject);
        if (match is not Ingress ingress)
            return (null, error);
        var key = ingress.Metadata.Key;
        if (!view.Translation.Ingresses.Served.TryGetValue(key, out var result))
        {
            var cause = IngressReport.DescribeUnserved(view, ingress);
            return Fail($"Clarion does not serve Ingress {key}. {DiagnosticText.Format(cause)}");
        }

        var classResult = view.Translation.Ingresses.Classes[result.ClassName];
        if (IngressClassReport.FindService(dryRun, classResult) is { } service)
            return (new IngressCheck(view, result, service), null);
        if (UnmanagedServiceFindings.FindForClass(dryRun, view, classResult).FirstOrDefault() is { } finding)
            return Fail(DiagnosticText.Format(finding));
        var serviceKey = classResult.Service.ServingKey;
        if (dryRun.UnmanagedServices.Any(unmanaged => unmanaged.Metadata.Key == serviceKey))
        {
            return Fail($"Ingress {key} cannot be checked, because another load balancer handles Service {serviceKey}. "
                + $"Run \"clarion explain {serviceKey}\".");
        }

        return Fail(
            $"IngressClass {result.ClassName} has no LoadBalancer Service. Run \"clarion explain ingress/{key}\".");

        static (IngressCheck?, CommandOutcome) Fail(string message) =>
            (null, CommandOutcome.Failed(message, ExitCode.ProblemFound));
    }

    /// <param name="client">Sends the requests. It is null with <c>--no-connect</c>.</param>
    public async Task<CheckedSubject> RunAsync(SiteClient? client, CancellationToken cancellationToken)
    {
        var steps = GetConfigurationSteps();
        if (client is null)
        {
            steps.Add(new StepResult(CheckStep.Request, StepStatus.Skipped, "No request is sent with --no-connect."));
        }
        else
        {
            steps.AddRange(await Task.WhenAll(
                from address in Service.Request.AssignedAddresses
                from rule in hostRules.Take(MaxHosts)
                from request in CreateRequests(rule, address)
                select client.SendAsync(request, cancellationToken)));
        }

        return new CheckedSubject(Service.Name, null, Conclude(steps), null, [])
        {
            Ingress = result.Ingress.Metadata.Key,
        };
    }

    private static CheckResult Conclude(List<StepResult> steps)
    {
        if (steps.Exists(step => step.Status == StepStatus.Failed))
            return new CheckResult(steps, CheckOutcome.Failed, "The Ingress does not work as configured.");
        if (steps.Exists(step => step.Status == StepStatus.Inconclusive))
            return new CheckResult(steps, CheckOutcome.Inconclusive, "Not every request could be completed.");
        return steps.Exists(step => step is { Step: CheckStep.Request, Status: not StepStatus.Skipped })
            ? new CheckResult(steps, CheckOutcome.Passed, "The Ingress responds to requests from this machine.")
            : new CheckResult(steps, CheckOutcome.Passed, "The configuration is usable, but no request was sent.");
    }

    /// <summary>Returns a name that matches the rule's host, or null if the rule matches every host.</summary>
    private static string? GetHostname(ServedRule rule) =>
        rule.Host == "*" ? null : rule.Host.Replace("*", "clarion-check", StringComparison.Ordinal);

    private static bool IsLiteral(char character) =>
        char.IsAsciiLetterOrDigit(character) || character is '/' or '-' or '_';

    private static IEnumerable<SiteRequest> CreateRequests(ServedRule rule, IpAddress address)
    {
        var path = rule.IsPattern ? string.Concat(rule.Path.TakeWhile(IsLiteral)) : PathEncoding.Encode(rule.Path);
        var request = new SiteRequest(address, 80, GetHostname(rule), path.StartsWith('/') ? path : "/");
        yield return request;
        if (rule.Listener.IsPassthrough || rule.Listener.Certificates is not null)
        {
            yield return request with
            {
                Port = 443,
                UsesTls = true,
                MayNeedClientCertificate = rule.Listener.IsPassthrough || rule.Listener.ClientValidation is not null,
                // A host without a TLS section gets the default certificate, which need not match it.
                ExpectsValidCertificate =
                    request.Hostname is not null && rule.Listener.Certificates?.Contains(rule.Port.Gateway) == false,
            };
        }
    }

    private List<StepResult> GetConfigurationSteps()
    {
        var key = result.Ingress.Metadata.Key;
        var ingressClass = view.Translation.Ingresses.Classes[result.ClassName].Service.Class;
        List<StepResult> steps =
        [
            .. from finding in IngressFindings.FindForClass(view, ingressClass)
                   .Concat(IngressReport.GetFindings(view, result))
               let isHarmless = !finding.IsError
                   || IngressFindings.IsIgnoredSetting(finding.Code)
               select new StepResult(CheckStep.Ingress, isHarmless ? StepStatus.Notice : StepStatus.Failed, finding),
        ];
        if (view.FailsClosed(key))
            steps.Add(new StepResult(CheckStep.Ingress, StepStatus.Failed, $"Ingress {key} fails closed with 500."));
        if (steps.Count == 0)
            steps.Add(new StepResult(CheckStep.Ingress, StepStatus.Passed, $"No problem was found in Ingress {key}."));
        return steps;
    }
}
