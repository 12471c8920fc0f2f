using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.Controller.DeadEndpoints;

namespace Clarion.Tests.Integration.Controller.DeadEndpoints;

public sealed class IngressBackendsTests
{
    private static readonly IngressClass Class = new()
    {
        Metadata = new ObjectMeta { Name = "clarion" },
        Spec = new IngressClassSpec(ControllerNames.Ingress),
    };

    [Theory]
    [InlineData("clarion", "a/any a/web")]
    [InlineData("other", "")]
    public void Only_the_backends_of_served_Ingresses_are_found(string className, string expected)
    {
        var path = new IngressPath("/", "Prefix", new IngressBackend(new IngressServiceBackend("web")));
        var ingress = new Ingress
        {
            Metadata = new ObjectMeta { Namespace = "a", Name = "site" },
            Spec = new IngressSpec
            {
                IngressClassName = className,
                DefaultBackend = new IngressBackend(new IngressServiceBackend("any")),
                Rules = [new IngressRule("shop", new IngressHttp([path]))],
            },
        };

        Assert.Equal(expected, FindServices(ingress));
    }

    [Theory]
    [InlineData("default-backend", " errors ", "a/errors")]
    [InlineData("default-backend", "Errors", "")]
    [InlineData("default-backend", "", "")]
    [InlineData("auth-url", "http://auth.a.svc/", "a/auth")]
    [InlineData("auth-url", "https://Auth.a.svc.cluster.local.:8443/$uri#$other", "a/auth")]
    [InlineData("auth-url", "http://auth.b.svc/", "")]
    [InlineData("auth-url", "http://auth.example.com/", "")]
    [InlineData("auth-url", "http://auth.a.svc/$unknown", "")]
    [InlineData("auth-url", "$scheme://auth.a.svc/", "")]
    public void Annotation_adds_a_Service_only_if_it_is_valid_and_in_the_same_namespace(
        string name, string value, string expected)
    {
        var annotations = new Dictionary<string, string> { [$"nginx.ingress.kubernetes.io/{name}"] = value };
        var ingress = new Ingress
        {
            Metadata = new ObjectMeta { Namespace = "a", Name = "site", Annotations = annotations },
            Spec = new IngressSpec { IngressClassName = "clarion" },
        };

        Assert.Equal(expected, FindServices(ingress));
    }

    private static string FindServices(Ingress ingress) =>
        string.Join(' ', IngressBackends.Find([Class], [ingress]).Order());
}
