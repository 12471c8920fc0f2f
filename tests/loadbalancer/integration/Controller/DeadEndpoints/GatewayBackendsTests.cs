using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Api.Vocabulary;
using Clarion.Controller.DeadEndpoints;

namespace Clarion.Tests.Integration.Controller.DeadEndpoints;

public sealed class GatewayBackendsTests
{
    private static readonly ObjectMeta Metadata = new() { Namespace = "web", Name = "site", Generation = 2 };

    [Theory]
    [InlineData(ControllerNames.Gateway, "True", "True", 2, "other/remote web/local")]
    [InlineData(ControllerNames.Gateway, "True", "False", 2, "web/local")]
    [InlineData(ControllerNames.Gateway, "True", "True", 1, "web/local")]
    [InlineData(ControllerNames.Gateway, "False", "True", 2, "")]
    [InlineData("example.com/other", "True", "True", 2, "")]
    public void Backends_count_only_if_Clarion_accepted_the_route_and_resolved_references_to_other_namespaces(
        string controller, string accepted, string resolved, long observedGeneration, string expected)
    {
        BackendReference[] backends =
            [new("local"), new("remote", Namespace: "other"), new("bucket", Group: "example.com", Kind: "Bucket")];
        var route = new StreamRoute
        {
            Metadata = Metadata,
            Spec = new StreamRouteSpec { Rules = [new StreamRouteRule(backends)] },
            Status = CreateStatus(controller, accepted, resolved, observedGeneration),
        };
        Assert.Equal(expected, string.Join(' ', GatewayBackends.Find([], [], [route]).Order()));
    }

    [Fact]
    public void Backends_of_filters_and_of_gRPC_routes_count()
    {
        var status = CreateStatus(ControllerNames.Gateway, "True", "True", 2);
        var mirror = new HttpRouteFilter(
            "RequestMirror", RequestMirror: new HttpRequestMirror(new BackendReference("mirror")));
        var auth = new HttpRouteFilter(
            "ExternalAuth", ExternalAuth: new HttpExternalAuth("HTTP", new BackendReference("auth")));
        var rule = new HttpRouteRule
        {
            Filters = [auth],
            BackendRefs = [new BackendReference("http") { Filters = [mirror] }],
        };
        var http = new HttpRoute { Metadata = Metadata, Spec = new HttpRouteSpec { Rules = [rule] }, Status = status };
        var grpc = new GrpcRoute
        {
            Metadata = Metadata,
            Spec = new GrpcRouteSpec { Rules = [new GrpcRouteRule { BackendRefs = [new BackendReference("grpc")] }] },
            Status = status,
        };
        Assert.Equal(
            "web/auth web/grpc web/http web/mirror",
            string.Join(' ', GatewayBackends.Find([http], [grpc], []).Order()));
    }

    [Fact]
    public void Authorization_server_of_a_TrafficPolicy_counts_if_the_policy_is_accepted()
    {
        Assert.Equal("web/login", string.Join(' ', GatewayBackends.Find([CreatePolicy("True")])));
        Assert.Empty(GatewayBackends.Find([CreatePolicy("False")]));

        static TrafficPolicy CreatePolicy(string accepted)
        {
            var parent = CreateStatus(ControllerNames.Gateway, accepted, "True", 2).Parents![0];
            return new TrafficPolicy
            {
                Metadata = Metadata,
                Spec = new TrafficPolicySpec { ExternalAuth = new(new PolicyServiceReference("login", 80)) },
                Status = new PolicyStatus([new(parent.ParentRef, parent.ControllerName, parent.Conditions)]),
            };
        }
    }

    [Theory]
    [InlineData(ControllerNames.Gateway, "True", "True", "team/auth web/auth")]
    [InlineData(ControllerNames.Gateway, "True", "False", "team/auth web/auth")]
    [InlineData(ControllerNames.Gateway, "False", "True", "")]
    [InlineData("example.com/other", "True", "True", "")]
    public void Authorization_servers_of_listeners_count_if_Clarion_accepted_and_resolved_them(
        string controller, string accepted, string resolved, string expected)
    {
        var auth = new HttpRouteFilter(
            "ExternalAuth", ExternalAuth: new HttpExternalAuth("HTTP", new BackendReference("auth")));
        Listener[] listeners = [new Listener { Name = "http", Protocol = "HTTP", Filters = new([auth]) }];
        var conditions = CreateStatus(controller, accepted, resolved, 2).Parents![0].Conditions;
        ListenerStatus[] statuses = [new ListenerStatus("http", [], 0, conditions)];
        var gatewayClass = new GatewayClass
        {
            Metadata = new ObjectMeta { Name = "edge" },
            Spec = new GatewayClassSpec(controller),
        };
        var gateway = new Api.Gateways.Gateway
        {
            Metadata = Metadata,
            Spec = new GatewaySpec { GatewayClassName = "edge", Listeners = listeners },
            Status = new GatewayStatus(Listeners: statuses),
        };
        var parent = new ParentReference("site") { Namespace = "web" };
        var set = new ListenerSet
        {
            Metadata = Metadata with { Namespace = "team" },
            Spec = new ListenerSetSpec { ParentRef = parent, Listeners = listeners },
            Status = new ListenerSetStatus(conditions, statuses),
        };

        var services = ListenerBackends.Find([gatewayClass], [gateway], [set]);

        Assert.Equal(expected, string.Join(' ', services.Distinct().Order()));
    }

    private static RouteStatus CreateStatus(string controller, string accepted, string resolved, long generation) =>
        new([
            new RouteParentStatus(new ParentReference("front"), controller,
            [
                new Condition { Type = "Accepted", Status = accepted, ObservedGeneration = generation },
                new Condition { Type = "ResolvedRefs", Status = resolved, ObservedGeneration = generation },
            ]),
        ]);
}
