using Clarion.Api;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>
/// Resolves the annotation <c>auth-url</c> of one Ingress as far as that is possible without other Ingresses.
/// A URL whose host is not the name of a Service is resolved when its hosts are linked.
/// </summary>
internal sealed class IngressAuthUrl
{
    public const string Annotation = $"{NginxAnnotations.Prefix}auth-url";
    public const string Field = $"annotation {Annotation}";

    private readonly NginxExternalAuth auth;
    private readonly DeclaredIngress ingress;
    private readonly TrackedObjects objects;

    public IngressAuthUrl(
        NginxExternalAuth auth, DeclaredIngress ingress, ResolvedBackends backends, TrackedObjects objects,
        BackendResolver resolver)
    {
        this.auth = auth;
        this.ingress = ingress;
        this.objects = objects;
        if (Url.Service is not { } service)
        {
            if (Url.Host is { } host)
                (Backend, Error) = resolver.ResolveHostname(host, Url.Port, Url.UsesTls, Field);
            return;
        }

        Error = ValidateConsent(service);
        if (Error is not null)
            return;

        (Backend, Error) = backends.ResolveService(service, new IngressServicePort(Number: Url.Port), Field);
        if (Url.UsesTls && Backend is { Tls: null })
            Backend = IngressBackendTls.AddUnverified(Backend);
    }

    public NginxAuthUrl Url => auth.Url;

    /// <summary>The method of the authorization request.</summary>
    public string Method => auth.Method ?? "GET";

    /// <summary>The Service or the DNS name in the URL, or null if it cannot be used.</summary>
    public Backend? Backend { get; }

    /// <summary>The reason why there is no <see cref="Backend"/>, or null.</summary>
    public Diagnostic? Error { get; }

    /// <summary>Whether the URL names a Service, so that the server does not depend on other Ingresses.</summary>
    public bool NamesService => Url.Service is not null;

    /// <summary>The server if the URL names a usable Service, or null.</summary>
    public AuthServer? FixedServer => NamesService ? CreateDirectServer() : null;

    /// <summary>Returns the advice for a Service that the URL would select if the operator listed it.</summary>
    public static string Suggest(ObjectKey service) =>
        $"If Service {service} is the authorization server, {DescribeListing(service)}";

    /// <summary>Returns an error if multi-tenancy requires a consent that a Service lacks, or null.</summary>
    public Diagnostic? ValidateConsent(ObjectKey service)
    {
        var referrer = (IngressNames.Kind, ingress.Key.Namespace);
        if (!objects.Tenancy.IsEnabled || ingress.Class.AuthServices.Contains(service)
            || ReferenceGrantValidator.Validate(objects, referrer, "Service", service) is null)
            return null;

        return RoutingReason.RefNotPermitted.ToDiagnostic(
            $"The URL in {Field} leads to Service {service}, which is in another namespace.",
            $"If you trust namespace {service.Namespace} to allow or deny every request, ask the cluster operator to "
                + DescribeListing(service))
            .WithRelated(Kinds.IngressClass.Kind, new ObjectKey("", ingress.Class.Name));
    }

    /// <summary>Returns a server that is equal for equal URLs, to compare protections before it is resolved.</summary>
    public AuthServer CreateStandIn() =>
        CreateServer(new WeightedBackend(BackendId.Parse($"{Url.Host}:{Url.Port}"), 1, []), Url.PathAndQuery, null);

    /// <summary>Returns the server for <see cref="Backend"/>, or null if there is none.</summary>
    public AuthServer? CreateDirectServer() => Backend is { Name: not null } backend
        ? CreateServer(new WeightedBackend(backend.Name, 1, [], backend.UsesH2c), Url.PathAndQuery, null)
        : null;

    /// <param name="target">The path and query of the authorization request.</param>
    /// <param name="host">The <c>Host</c> header, or null for the host of the URL.</param>
    public AuthServer CreateServer(WeightedBackend backend, string target, string? host)
    {
        var urlHost = Url.Host?.Contains(':', StringComparison.Ordinal) == true ? $"[{Url.Host}]" : Url.Host;
        var settings = new HttpExternalAuth(
            "HTTP", new BackendReference(""), new ExternalAuthSettings(AllowedResponseHeaders: auth.ResponseHeaders));
        return new AuthServer(backend.Name, settings, backend.UsesHttp2)
        {
            SignInUrl = auth.SignInUrl,
            SignInParameter = auth.SignInParameter,
            Skip = ingress.LoginSkip,
            Subrequest = new AuthSubrequest(target, host ?? urlHost, auth.Method, auth.RequestHeaders)
            {
                DerivedHeaders = auth.DerivedHeaders,
            },
        };
    }

    private static string DescribeListing(ObjectKey service) =>
        $"add {service} to the Helm value ingress.authServices or, for an IngressClass that the chart did not create, "
        + $"to its annotation {IngressClassAnnotations.AuthServices}.";
}
