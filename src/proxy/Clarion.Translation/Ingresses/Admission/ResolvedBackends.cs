using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>Resolves the backends of one Ingress.</summary>
internal sealed class ResolvedBackends(Ingress ingress, bool isNginxClass, BackendResolver resolver)
{
    private readonly Dictionary<BackendSpec, Backend> resolved = new(ReferenceEqualityComparer.Instance);

    /// <summary>The distinct backends that <see cref="Add"/> has resolved.</summary>
    public IEnumerable<Backend> All => resolved.Values.Distinct();

    public List<Diagnostic> Errors { get; } = [];

    /// <summary>Resolves a backend. If it is invalid, its requests fail instead of reaching another path.</summary>
    public void Add(BackendSpec spec)
    {
        var resource = spec.Source?.Resource;
        var (backend, error) = spec.Service is { } key
            ? ResolveService(key, SelectPort(key, spec.Source!.Service!.Port), spec.Field)
            : Fail(
                RoutingReason.InvalidKind,
                $"{spec.Field} references unsupported resource {resource?.Kind} {resource?.Name}.",
                "Reference a Service.");
        if (error is not null)
            Errors.Add(error.AtField(spec.Field));
        if (backend is not null)
            resolved.Add(spec, backend);
    }

    /// <summary>Returns the result of <see cref="Add"/>, or null if the backend is invalid.</summary>
    public Backend? Find(BackendSpec spec) => resolved.GetValueOrDefault(spec);

    /// <summary>Resolves the first TCP port of a Service in the Ingress's namespace.</summary>
    /// <param name="annotation">The complete name of the annotation that names the Service.</param>
    /// <returns>The backend, or null after an error.</returns>
    public Backend? ResolveFirstPort(ObjectKey key, string annotation)
    {
        var field = $"annotation {annotation}";
        var port = resolver.FindService(key)?.FirstTcpPort;
        var (backend, error) = ResolveService(key, new IngressServicePort(Number: port?.Port), field);
        if (error is not null)
            Errors.Add(error.AtAnnotation(annotation).AsIgnored("the annotation"));
        return backend;
    }

    /// <summary>Resolves a port of a Service. The caller must check that the Ingress may use the Service.</summary>
    public BackendResolution ResolveService(ObjectKey key, IngressServicePort? reference, string field)
    {
        if (resolver.FindService(key) is not { } service)
        {
            var error = RoutingReason.BackendNotFound.ToDiagnostic(
                $"Service {key} not found.", $"Create it or correct {field}.");
            return new BackendResolution(null, error.WithRelated(Kinds.Service.Kind, key));
        }

        var port = reference?.Number;
        if (reference?.Name is { Length: > 0 } portName)
        {
            port = service.FindNamedPort(portName)?.Port;
            if (port is null)
            {
                var error = RoutingReason.BackendNotFound.ToDiagnostic(
                    $"Service {key} has no TCP port named {UserText.Quote(portName)}.",
                    $"Use one of the Service's ports in {field}.");
                return new BackendResolution(null, error.WithRelated(Kinds.Service.Kind, key));
            }
        }

        var referrer = ingress.Metadata with { Namespace = key.Namespace };
        var result = resolver.Resolve(IngressNames.Kind, referrer, new BackendReference(key.Name, Port: port), field);
        if (isNginxClass && result.Backend is { } backend)
            result = result with { Backend = resolver.AddPortFallback(backend) };
        if (result.Backend is not { Name: null })
            return result;
        return result with
        {
            Error = RoutingReason.NoValidCACertificate.ToDiagnostic(
                $"Service {key.Name} in {field} has an unusable BackendTLSPolicy.",
                "Correct the validation settings of the policy."),
        };
    }

    private IngressServicePort? SelectPort(ObjectKey key, IngressServicePort? reference) =>
        isNginxClass && reference is not null && resolver.FindService(key)?.FindNginxPort(reference) is { } port
            ? new IngressServicePort(Number: port.Port)
            : reference;

    private static BackendResolution Fail(RoutingReason reason, string detail, string remedy) =>
        new(null, reason.ToDiagnostic(detail, remedy));
}
