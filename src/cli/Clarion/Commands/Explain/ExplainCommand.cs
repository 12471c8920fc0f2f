using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Policies;
using Clarion.Inspection.Sites;
using Clarion.Kubernetes.Client;
using Clarion.Translation.Views;

namespace Clarion.Commands.Explain;

/// <summary>
/// Implements <c>clarion explain</c>, which explains the state of a site, Service, Gateway, route, Ingress or policy,
/// or shows what uses an IP address.
/// </summary>
internal static class ExplainCommand
{
    public static Command Create(Invocation invocation)
    {
        var namespaceFilter = new NamespaceFilter(
            "Namespace of the object. Default: search all namespaces and prefer the namespace of the current context.");
        var subject = new Argument<string>("subject")
        {
            HelpName = "OBJECT",
            Description = "A hostname or URL, a Service (NAME, NAMESPACE/NAME or svc/NAME), a Gateway (gateway/NAME), "
                + "a route (such as httproute/NAME or grpcroute/NAME), ingress/NAME, ingressclass/NAME, "
                + "trafficpolicy/NAME or an IP address.",
        };
        subject.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var text }] && !IsValidSubject(text))
            {
                result.AddError(
                    $"Invalid object \"{text}\". Use a hostname, a URL, a Service (NAME, NAMESPACE/NAME or svc/NAME), "
                    + "a Gateway, route, Ingress or TrafficPolicy (KIND/NAME) or an IP address.");
            }
        });
        var command = new QueryCommand(
            invocation,
            ("explain", "Explain the state of a site, Service, Gateway, route, Ingress, policy or IP.",
                ["clarion explain shop.example.com", "clarion explain https://shop.example.com/cart",
                    "clarion explain -n shop svc/web --verbose", "clarion explain ingress/shop/www",
                    "clarion explain 192.0.2.10 -o json"]),
            (session, parsed, cancellationToken) =>
                ExplainAsync(
                    session, parsed.GetRequiredValue(subject), namespaceFilter.GetValue(parsed), cancellationToken));
        command.Add(subject);
        command.Completions[subject] = CompletedNames.Hosts | CompletedNames.Services;
        command.AddVerboseOption();
        namespaceFilter.AddTo(command);
        return command;
    }

    public static bool IsValidSubject(string text) => IpAddress.TryParse(text, out _)
        || RoutingObjectArgument.Parse(text) is not null || ServiceArgument.Parse(text) is not null
        || SiteArgument.Parse(text) is not null;

    /// <summary>Assembles a report in which the answer comes first, and the details need <c>--verbose</c>.</summary>
    /// <param name="limits">The sections that state what was not checked.</param>
    public static CommandOutcome CreateOutcome(
        IEnumerable<Section> answer,
        IEnumerable<Cell> advice,
        IEnumerable<Section> details,
        IEnumerable<Section> limits,
        bool hasProblem) => CommandOutcome.FromDocument(
        new Document(
        [
            .. answer,
            new TextSection("whatToDo", [.. advice]) { Title = "What to do" },
            .. details.Select(section => section with { IsDetail = true }),
            .. limits,
        ]),
        hasProblem);

    public static Task<CommandOutcome> ExplainAsync(
        ClusterSession session, string subject, string? ns, CancellationToken cancellationToken)
    {
        Task<CommandOutcome> CreateReportAsync(ClusterView cluster)
        {
            if (RoutingObjectArgument.Resolve(subject, ns, cluster) is { } routingObject)
                return ExplainRoutingAsync(session, cluster, routingObject, cancellationToken);
            return ServiceArgument.Parse(subject, ns) is { } service
                ? ExplainServiceAsync(session, cluster, service, cancellationToken)
                : SiteReport.CreateAsync(session, cluster, SiteArgument.Parse(subject)!, cancellationToken);
        }

        return IpAddress.TryParse(subject, out var address)
            ? ExplainAddressAsync(session, address, cancellationToken)
            : Inspector.InspectAsync(session, CreateReportAsync, cancellationToken);
    }

    /// <returns>The object, or the outcome if it does not exist, is ambiguous or cannot be read.</returns>
    public static (IObject? Match, CommandOutcome? Error) FindObject(
        ClusterSession session, GatewayView view, RoutingObjectArgument subject)
    {
        string[] requiredKinds = subject.Kind switch
        {
            "Ingress" or "IngressClass" => [subject.Kind, "IngressClass"],
            "TrafficPolicy" => [subject.Kind],
            _ => ["Gateway", subject.Kind],
        };
        if (Array.Find(requiredKinds, view.ErrorsByKind.ContainsKey) is { } unreadKind)
            return (null, CommandOutcome.Failed(view.ErrorsByKind[unreadKind]));

        IEnumerable<IObject> candidates = subject.Kind switch
        {
            "Gateway" => view.AllGateways,
            "Ingress" => view.AllIngresses,
            "IngressClass" => view.IngressClasses,
            "TrafficPolicy" => view.TrafficPolicies,
            _ => view.Routes.Where(entry => entry.Kind == subject.Kind).Select(entry => entry.Route),
        };
        var (match, ambiguityError) = SelectByNamespace(
            session, $"{subject}", candidate => candidate.Metadata.Namespace,
            candidates.Where(candidate => subject.Matches(candidate.Metadata)));
        return match is null
            ? (null, ambiguityError ?? CommandOutcome.Failed($"{subject} not found.", ExitCode.ProblemFound))
            : (match, null);
    }

    private static async Task<CommandOutcome> ExplainAddressAsync(
        ClusterSession session, IpAddress address, CancellationToken cancellationToken)
    {
        var result = await new ClusterSnapshotReader(session) { ListsAllServices = true }.ReadAsync(cancellationToken);
        return result.TryGet(out var snapshot, out var error)
            ? AddressReport.Create(new ClusterView(snapshot), address)
            : CommandOutcome.Failed(error);
    }

    private static async Task<CommandOutcome> ExplainServiceAsync(
        ClusterSession session, ClusterView cluster, ServiceArgument subject, CancellationToken cancellationToken)
    {
        var (service, ambiguityError) = SelectByNamespace(
            session, $"Service \"{subject}\"", candidate => candidate.Object.Metadata.Namespace,
            cluster.Services.Where(candidate => subject.Matches(candidate.Name.Namespace, candidate.Name.Name)));
        if (ambiguityError is not null)
            return ambiguityError;
        if (service is not null)
        {
            var context = await ServiceContext.ReadAsync(session, cluster, service, cancellationToken);
            return ServiceReport.Create(cluster, service, context);
        }

        var unmanaged = cluster.UnmanagedServices.FirstOrDefault(
            candidate => subject.Matches(candidate.Metadata.Namespace, candidate.Metadata.Name));
        var key = unmanaged?.Metadata.Key ?? new ObjectKey(subject.Namespace ?? session.CurrentNamespace, subject.Name);
        var result = await session.Client.GetAsync(Kinds.Service, key, cancellationToken);
        if (result.TryGet(out var unmanagedService, out var error))
            return await UnmanagedServiceReport.CreateAsync(session, cluster, unmanagedService, cancellationToken);
        return error.Reason == ApiErrorReason.NotFound
            ? CommandOutcome.Failed(
                $"Service {key} not found. Run \"kubectl get services -n {key.Namespace}\" to list the Services.",
                ExitCode.ProblemFound)
            : CommandOutcome.Failed(error);
    }

    private static async Task<CommandOutcome> ExplainRoutingAsync(
        ClusterSession session, ClusterView cluster, RoutingObjectArgument subject, CancellationToken cancellationToken)
    {
        var reader = new GatewayReader(session, cancellationToken) { IncludesUnattachedObjects = true };
        var view = await reader.ReadObjectsAsync();
        var (match, error) = FindObject(session, view, subject);
        if (match is not null)
            view = await reader.AddServedAsync(view, new ServedQuery(match.Metadata.Key.ToObjectId(subject.Kind)));
        return match switch
        {
            Api.Gateways.Gateway gateway => GatewayReport.Create(cluster, view, gateway),
            IRoute route => await RouteReport.CreateAsync(
                session, cluster, view, subject.Kind, route, cancellationToken),
            Ingress ingress => await IngressReport.CreateAsync(session, cluster, view, ingress, cancellationToken),
            IngressClass ingressClass => IngressClassReport.Create(cluster, view, ingressClass),
            TrafficPolicy policy => await TrafficPolicyReport.CreateAsync(
                session, cluster, view, policy, cancellationToken),
            _ => error!,
        };
    }

    /// <summary>
    /// Selects one of several objects with the same name, preferring the current namespace. Returns an error result if
    /// the name is ambiguous.
    /// </summary>
    private static (T? Match, CommandOutcome? AmbiguityError) SelectByNamespace<T>(
        ClusterSession session, string subject, Func<T, string?> getNamespace, IEnumerable<T> candidates)
        where T : class
    {
        var matches = candidates.ToList();
        var match = matches is [var onlyMatch]
            ? onlyMatch
            : matches.Find(candidate => getNamespace(candidate) == session.CurrentNamespace);
        if (match is not null || matches.Count == 0)
            return (match, null);
        return (null, CommandOutcome.Failed(
            $"{subject} exists in namespaces {string.Join(", ", matches.Select(getNamespace))}. Choose one with -n.",
            ExitCode.UsageError));
    }
}
