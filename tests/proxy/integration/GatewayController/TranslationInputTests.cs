using System.Text;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Discovery;
using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.GatewayController;
using Clarion.GatewayController.Certificates;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Credentials;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Exposure;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;
using Microsoft.Extensions.Logging.Abstractions;

namespace Clarion.Tests.Integration.Proxy.GatewayController;

/// <summary>Tests which changes of the informers lead to a new result.</summary>
public sealed class TranslationInputTests : IAsyncDisposable
{
    // The informers are filled directly, so the client never connects.
    private readonly KubernetesClient client = KubernetesClient.Connect(
        new ClientConfiguration { Server = new Uri("https://127.0.0.1:1") }, TimeProvider.System,
        NullLoggerFactory.Instance);

    private readonly TestCertificateAuthority authority = new();
    private readonly Translator translator = new();
    private readonly GatewayInformers informers;
    private readonly InformerSource inputs;
    private TranslationResult result = null!;
    private int lastVersion;

    public TranslationInputTests()
    {
        informers = new GatewayInformers(client, "gateway", TimeProvider.System, NullLogger.Instance);
        inputs = new InformerSource(informers, () => { });
        informers.Classes.Cache.Put(new GatewayClass
        {
            Metadata = CreateMetadata(null, "clarion"),
            Spec = new GatewayClassSpec(ControllerNames.Gateway),
        });
    }

    public ValueTask DisposeAsync()
    {
        inputs.Dispose();
        authority.Dispose();
        return client.DisposeAsync();
    }

    [Theory]
    [InlineData("Service")]
    [InlineData("ExternalName")]
    [InlineData("Secret")]
    [InlineData("ConfigMap")]
    [InlineData("Namespace")]
    public void Only_a_change_to_a_referenced_object_produces_a_new_result(string kind)
    {
        PutGateway("used", ["used"], hasClientValidation: true);
        PutRoute("used");
        if (kind != "Namespace")
            PutNamespace();
        Assert.True(RunLoopOnce());

        Put("unused", content: 1);
        Assert.False(RunLoopOnce());
        Put("used", content: 1);
        Assert.True(RunLoopOnce());
        Put("used", content: 2);
        Assert.True(RunLoopOnce());

        void Put(string name, int content)
        {
            var metadata = CreateMetadata("used", name);
            var labels = new Dictionary<string, string> { ["team"] = $"{content}" };
            switch (kind)
            {
                case "ExternalName":
                    var spec = new ServiceSpec { Type = "ExternalName", ExternalName = $"host-{content}" };
                    informers.Services.Cache.Put(new Service { Metadata = metadata, Spec = spec });
                    break;
                case "Service":
                    PutService(name, 79 + content);
                    break;
                case "Secret":
                    PutSecret("used", name, authority.Issue($"host-{content}"));
                    break;
                case "ConfigMap":
                    var ca = string.Join('\n', Enumerable.Repeat(authority.CertificatePem, content));
                    informers.CaConfigMaps.Cache.Put(new CaConfigMap { Metadata = metadata, Data = new(ca) });
                    break;
                default:
                    informers.Namespaces.Cache.Put(
                        new Namespace { Metadata = metadata with { Namespace = null, Labels = labels } });
                    break;
            }
        }
    }

    [Fact]
    public void Service_and_its_EndpointSlices_matter_once_a_new_route_references_them()
    {
        PutGateway("used", []);
        PutNamespace();
        PutService("web", 80);
        RunLoopOnce();
        PutSlice();
        Assert.False(RunLoopOnce());

        PutRoute("web");
        Assert.True(RunLoopOnce());
        PutSlice();
        Assert.True(RunLoopOnce());
        informers.Services.Cache.Remove(new ObjectKey("used", "web"));
        Assert.True(RunLoopOnce());

        void PutSlice() => informers.EndpointSlices.Cache.Put(new EndpointSlice
        {
            Metadata = CreateMetadata("used", "web-1") with
            {
                Labels = new Dictionary<string, string> { [EndpointSlice.ServiceNameLabel] = "web" },
            },
        });
    }

    [Fact]
    public void Lookups_return_the_objects_as_of_the_last_reported_changes()
    {
        var key = new ObjectKey("used", "web");
        inputs.TakeChanges();

        // The two changes cancel each other, so nothing would report the deletion.
        PutService("web", 80);
        Assert.Null(inputs.Find(Kinds.Service, key));
        informers.Services.Cache.Remove(key);

        Assert.Empty(inputs.TakeChanges().Objects);
    }

    [Fact]
    public void Status_of_a_Gateway_is_not_a_change()
    {
        var gateway = PutGateway("used", []);
        inputs.TakeChanges();

        informers.Gateways.Cache.Put(gateway with { Metadata = gateway.Metadata with { ResourceVersion = "new" } });

        Assert.Empty(inputs.TakeChanges().Objects);
    }

    [Fact]
    public void Any_change_to_the_Service_of_a_Gateway_wakes_up_its_writer()
    {
        var service = GatewayService.Build(PutGateway("used", []), []);
        informers.Services.Cache.Put(service);
        using var changes = informers.WatchExposure(() => { });
        changes.ConsumeChanges();

        PutService("web", 80);
        Assert.False(changes.ConsumeChanges());
        informers.Services.Cache.Put(service with { Spec = service.Spec with { LoadBalancerIP = "192.0.2.9" } });
        Assert.True(changes.ConsumeChanges());
    }

    /// <summary>Does what the translation loop does after a wake-up, and returns whether the result is new.</summary>
    private bool RunLoopOnce()
    {
        var changes = inputs.TakeChanges();
        var objects = new InputLoader(inputs, CertificateReader.Parser, "gateway").Load();
        var previous = result;
        result = translator.Update(objects with { FindProxyPort = (_, port) => port }, changes);
        return !ReferenceEquals(previous, result);
    }

    private Api.Gateways.Gateway PutGateway(string ns, string[] secrets, bool hasClientValidation = false)
    {
        var selector = new LabelSelector { MatchLabels = new Dictionary<string, string> { ["team"] = "1" } };
        var validation = new FrontendTlsValidation([new CaCertificateReference("used")]);
        var listener = new Listener
        {
            Name = "https",
            Port = 443,
            Protocol = "HTTPS",
            Tls = new ListenerTls(CertificateRefs: [.. secrets.Select(name => new SecretObjectReference(name))]),
            AllowedRoutes = new AllowedRoutes(new RouteNamespaces("Selector", selector)),
        };
        var gateway = new Api.Gateways.Gateway
        {
            Metadata = CreateMetadata(ns, "front"),
            Spec = new GatewaySpec
            {
                GatewayClassName = "clarion",
                Listeners = [listener],
                Tls = hasClientValidation ? new GatewayTls(new FrontendTls(new FrontendTlsConfig(validation))) : null,
            },
        };
        informers.Gateways.Cache.Put(gateway);
        return gateway;
    }

    /// <summary>Creates the namespace with the label that the listener selects.</summary>
    private void PutNamespace() => informers.Namespaces.Cache.Put(new Namespace
    {
        Metadata = CreateMetadata(null, "used") with { Labels = new Dictionary<string, string> { ["team"] = "1" } },
    });

    private void PutRoute(string service) => informers.HttpRoutes.Cache.Put(new HttpRoute
    {
        Metadata = CreateMetadata("used", "www"),
        Spec = new HttpRouteSpec
        {
            ParentRefs = [new ParentReference("front")],
            Rules = [new HttpRouteRule { BackendRefs = [new BackendReference(service, Port: 80)] }],
        },
    });

    private void PutService(string name, int port) => informers.Services.Cache.Put(new Service
    {
        Metadata = CreateMetadata("used", name),
        Spec = new ServiceSpec { Ports = [new ServicePort(Port: port)] },
    });

    private void PutSecret(string ns, string name, TlsCertificate certificate) =>
        informers.TlsSecrets.Cache.Put(new Secret
        {
            Type = Secret.Tls,
            Metadata = CreateMetadata(ns, name),
            Data = new Dictionary<string, string>
            {
                ["tls.crt"] = Convert.ToBase64String(Encoding.ASCII.GetBytes(certificate.Chain)),
                ["tls.key"] = Convert.ToBase64String(Encoding.ASCII.GetBytes(certificate.Key)),
            },
        });

    /// <summary>Creates metadata with a new version, so that the informer accepts it as a change.</summary>
    private ObjectMeta CreateMetadata(string? ns, string name) => new()
    {
        Namespace = ns, Name = name, Uid = name, Generation = ++lastVersion, ResourceVersion = $"{lastVersion}",
    };
}
