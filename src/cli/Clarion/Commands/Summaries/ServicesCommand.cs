using System.Text.Json.Nodes;
using Clarion.Health;
using Clarion.Inspection.Findings;
using Clarion.Placement.Reasons;

namespace Clarion.Commands.Summaries;

/// <summary>
/// Implements <c>clarion services</c>, which shows the IPs, pool, announcing nodes and state of each LoadBalancer
/// Service.
/// </summary>
internal static class ServicesCommand
{
    private static readonly Column[] Columns =
    [
        new Column("NAMESPACE", "namespace"), new Column("NAME", "name"), new Column("ADDRESS", "addresses"),
        new Column("POOL", "pool"),
        new Column("ANNOUNCED BY", "announcedBy"), new Column("ENDPOINTS", "endpoints"), new Column("SINCE", "since"),
        new Column("HEALTH", "health"), new Column("STATE", "state"),
    ];

    public static Command Create(Invocation invocation)
    {
        var namespaceFilter = new NamespaceFilter("Namespace of the Services to list. Default: all namespaces.");
        var allNamespaces = new Setting<bool>(
            "--all-namespaces", null, "List Services in all namespaces, even if -n is set.", false,
            OptionParsers.ParseFlag)
        {
            Aliases = { "-A" },
        };
        var name = new Argument<string?>("name")
        {
            HelpName = "NAME",
            Description = "Service to show, as NAME, NAMESPACE/NAME or svc/NAME. Default: all Services.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        name.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }] && ServiceArgument.Parse(text) is null)
                result.AddError($"Invalid Service name \"{text}\". Use NAME, NAMESPACE/NAME or svc/NAME.");
        });
        var command = new QueryCommand(
            invocation,
            ("services", "List LoadBalancer Services with their IPs, pool, announcing node and state.",
                ["clarion services", "clarion services -n shop", "clarion services web", "clarion services -w"]),
            (session, parsed, cancellationToken) =>
            {
                var ns = parsed.GetValue(allNamespaces) ? null : namespaceFilter.GetValue(parsed);
                var subject = parsed.GetValue(name) is { } text ? ServiceArgument.Parse(text, ns) : null;
                return Inspector.InspectAsync(session, cluster => Report(cluster, ns, subject), cancellationToken);
            });
        command.Add(name);
        command.Completions[name] = CompletedNames.Services;
        command.Options.Insert(0, allNamespaces);
        namespaceFilter.AddTo(command);
        return command;
    }

    /// <summary>Builds the output of the command for the selected Services.</summary>
    /// <param name="ns">The namespace to list, or null for all namespaces.</param>
    /// <param name="subject">The Service to show, or null for all Services.</param>
    private static CommandOutcome Report(ClusterView cluster, string? ns, ServiceArgument? subject)
    {
        bool IsSelected(string? serviceNamespace, string name) =>
            subject?.Matches(serviceNamespace, name) ?? (ns is null || serviceNamespace == ns);
        var services = cluster.Services.Where(service => IsSelected(service.Name.Namespace, service.Name.Name))
            .ToList();
        var ignoredServices = cluster.UnmanagedServices.Where(
            service => IsSelected(service.Metadata.Namespace, service.Metadata.Name)).ToList();
        if (subject is not null && services.Count + ignoredServices.Count == 0)
        {
            return CommandOutcome.Failed(
                $"LoadBalancer Service \"{subject}\" not found. Run \"clarion services\" to list the Services.",
                ExitCode.ProblemFound);
        }
        var problems = services.ConvertAll(service =>
            ServiceFindings.Find(service).FirstOrDefault(finding => finding.IsError));
        var rows = services.Zip(problems, (service, problem) => CreateRow(cluster, service, problem));
        return CommandOutcome.FromDocument(
            new Document(
                new TableSection("services", Columns, [.. rows])
                {
                    IdentityColumnCount = 2,
                    EmptyText = "Clarion manages no Services of type LoadBalancer"
                        + (ns is null ? "." : $" in namespace \"{ns}\"."),
                },
                new TextSection("others",
                [
                    .. ignoredServices.Select(service => (Cell)(
                        $"Service {service.Metadata.Key} is ignored because "
                        + (cluster.IsLeftToCilium(service)
                            ? "Cilium has assigned its IP."
                            : $"its loadBalancerClass is \"{service.Spec.LoadBalancerClass}\"."))),
                ]),
                cluster.CreateNotCheckedSection(
                    [.. cluster.DescribeMissingController(), .. cluster.GetUncheckedHealth()])),
            problems.Exists(problem => problem is not null));
    }

    private static Cell[] CreateRow(ClusterView cluster, ServiceView service, Diagnostic? problem) =>
    [
        service.Name.Namespace,
        (Cell)service.Name.Name with { Subject = service.Name.ToString() },
        Cell.FromList(service.Request.AssignedAddresses.Select(address => address.ToString())),
        service.Request.RecordedPool?.Value,
        Cell.FromList(service.Announcers),
        service.Endpoints is { } endpoints
            ? new Cell(
                endpoints.ToString(), new JsonObject { ["usable"] = endpoints.Usable, ["total"] = endpoints.Total })
            {
                Tone = endpoints.Usable == 0 ? Tone.Warning : Tone.Plain,
            }
            : Cell.None,
        Cell.FromAge(service.AllocatedSince, cluster.Snapshot.Timestamp),
        HealthCells.Create(service.Health.State),
        CreateStateCell(service, problem),
    ];

    /// <summary>
    /// Creates the state cell. JSON and YAML output has a one-word code, and table output describes the first problem.
    /// </summary>
    private static Cell CreateStateCell(ServiceView service, Diagnostic? problem)
    {
        if (problem is { Reason: var reason })
        {
            var isUnprocessed = reason.Code == nameof(PlacementReason.NoAddress) && service.Allocation is null;
            var sentence = isUnprocessed ? "The controller has not processed the Service yet." : reason.Sentence;
            return new Cell($"{reason.Code}: {sentence}", reason.Code) { Tone = Tone.Bad };
        }

        if (service.Health.State == HealthState.Announced)
            return new Cell("no known problem", "Announced") { Tone = Tone.Good };
        return service.HasAddress ? new Cell("has an address", "Allocated") : Cell.None;
    }
}
