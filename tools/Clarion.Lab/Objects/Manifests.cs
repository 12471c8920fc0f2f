using System.Text.Json.Nodes;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Lab.Networks;
using Clarion.Lab.Pages;

namespace Clarion.Lab.Objects;

/// <summary>Creates the JSON manifests of the lab's Kubernetes objects.</summary>
internal static class Manifests
{
    public const string ClarionNamespace = "metallb-system";

    public const string ServiceNamespace = "default";

    /// <summary>
    /// The value of the <c>app</c> label on the web server pods and in the selector of their Services.
    /// </summary>
    public const string WebServerAppLabel = "web";

    /// <summary>The AS number of the nodes.</summary>
    public const int NodesAsn = 64500;

    public const int RouterAsn = 64501;

    public static string Namespace(string name) =>
        $$$"""{"apiVersion":"v1","kind":"Namespace","metadata":{"name":"{{{name}}}"}}""";

    public static string Pool() => $$$"""
        {"apiVersion":"metallb.io/v1beta1","kind":"IPAddressPool",
         "metadata":{"name":"lab","namespace":"{{{ClarionNamespace}}}"},
         "spec":{"addresses":["{{{LabAddresses.Pool}}}","{{{LabAddresses.Pool6}}}"]}}
        """;

    public static string Advertisement() => $$$"""
        {"apiVersion":"metallb.io/v1beta1","kind":"L2Advertisement",
         "metadata":{"name":"lab","namespace":"{{{ClarionNamespace}}}"},
         "spec":{"ipAddressPools":["lab"],"interfaces":["eth0"]}}
        """;

    public static string Node(int number) => $$$"""
        {"apiVersion":"v1","kind":"Node",
         "metadata":{"name":"{{{LabNetwork.GetNodeName(number)}}}",
          "labels":{"kubernetes.io/hostname":"{{{LabNetwork.GetNodeName(number)}}}","kubernetes.io/os":"linux"}},
         "spec":{"podCIDRs":["{{{LabAddresses.PodNetwork(number)}}}","{{{LabAddresses.PodNetwork6(number)}}}"]}}
        """;

    /// <summary>Returns a status patch for a Node, with the given condition.</summary>
    public static string NodeStatus(int number, string condition) => $$$"""
        {"status":{"conditions":[{{{condition}}}],
         "addresses":[{"type":"InternalIP","address":"{{{LabAddresses.Node(number)}}}"},
          {"type":"InternalIP","address":"{{{LabAddresses.Node6(number)}}}"},
          {"type":"Hostname","address":"{{{LabNetwork.GetNodeName(number)}}}"}],
         "nodeInfo":{"kubeletVersion":"clarion-lab","osImage":"network namespace","operatingSystem":"linux",
          "architecture":"","bootID":"","containerRuntimeVersion":"","kernelVersion":"","kubeProxyVersion":"",
          "machineID":"","systemUUID":""} }}
        """;

    /// <summary>
    /// Returns the controller pod. It has no node, because the controller runs on the control machine.
    /// </summary>
    public static string ControllerPod() => $$$"""
        {"apiVersion":"v1","kind":"Pod",
         "metadata":{"name":"controller","namespace":"{{{ClarionNamespace}}}",
          "labels":{"app":"metallb","component":"controller"}},
         "spec":{"containers":[{"name":"clarion","image":"clarion-lab"}]}}
        """;

    public static string SpeakerPod(int number) => Pod(
        $"speaker-{LabNetwork.GetNodeName(number)}", ClarionNamespace, "\"app\":\"metallb\",\"component\":\"speaker\"",
        number, "\"hostNetwork\":true,", "\"--stable-flows\"");

    public static string WebServerPod(int number) => Pod(
        $"web-{LabNetwork.GetNodeName(number)}", ServiceNamespace, $"\"app\":\"{WebServerAppLabel}\"", number, "", "");

    public static string Service(string name, bool isDualStack) => $$$"""
        {"apiVersion":"v1","kind":"Service","metadata":{"name":"{{{name}}}","namespace":"{{{ServiceNamespace}}}"},
         "spec":{"type":"LoadBalancer","ipFamilyPolicy":"{{{(isDualStack ? "PreferDualStack" : "SingleStack")}}}",
          "selector":{"app":"{{{WebServerAppLabel}}}"},
          "ports":[{"name":"http","protocol":"TCP","port":80,"targetPort":{{{WebServer.Port}}}}]}}
        """;

    /// <summary>
    /// Returns the objects that make every node advertise one Service to the router over BGP. The Service has
    /// <c>externalTrafficPolicy: Local</c>, so each response shows which node the router chose.
    /// </summary>
    /// <param name="usesBfd">Whether the router supports BFD. BFD that never comes up would degrade the IP.</param>
    public static (ObjectKind<UntypedObject> Kind, string Json)[] BgpObjects(string service, bool usesBfd) =>
    [
        .. usesBfd ? new[] { CustomResource(LabKinds.BfdProfile, "standard", "") } : [],
        CustomResource(LabKinds.BgpPeer, "router", $"""
            "myASN":{NodesAsn},"peerASN":{RouterAsn},"peerAddress":"{LabAddresses.Router}","holdTime":"3s",
            "bfdProfile":"{(usesBfd ? "standard" : "")}"
            """),
        CustomResource(LabKinds.IPAddressPool, "routed", $"""
            "addresses":["{LabAddresses.RoutedPool}"],"autoAssign":false
            """),
        CustomResource(LabKinds.BgpAdvertisement, "routed", """
            "ipAddressPools":["routed"]
            """),
        (LabKinds.Service, $$$"""
            {"apiVersion":"v1","kind":"Service",
             "metadata":{"name":"{{{service}}}","namespace":"{{{ServiceNamespace}}}",
              "annotations":{"metallb.io/address-pool":"routed"}},
             "spec":{"type":"LoadBalancer","externalTrafficPolicy":"Local","selector":{"app":"{{{WebServerAppLabel}}}"},
              "ports":[{"name":"http","protocol":"TCP","port":80,"targetPort":{{{WebServer.Port}}}}]}}
            """),
    ];

    /// <summary>Returns a Service with stable flows. A spread Service is dual-stack.</summary>
    public static string StableFlowsService(string name, string pool, bool isSpread)
    {
        var service = JsonNode.Parse(Service(name, isDualStack: isSpread))!;
        service["spec"]!["externalTrafficPolicy"] = "Local";
        service["metadata"]!["annotations"] = new JsonObject
        {
            [Annotations.AddressPool.Name] = pool,
            [Annotations.StableFlows] = "true",
            [Annotations.Spread] = isSpread ? "true" : "false",
        };
        return service.ToJsonString();
    }

    /// <summary>Returns whether a Service selects the lab's web servers.</summary>
    public static bool SelectsWebServers(ExposedService service) =>
        service.Metadata.Namespace == ServiceNamespace
        && service.Spec.Selector is { Count: 1 } selector
        && selector.GetValueOrDefault("app") == WebServerAppLabel;

    /// <summary>Returns a custom resource in Clarion's namespace.</summary>
    private static (ObjectKind<UntypedObject>, string) CustomResource(
        ObjectKind<UntypedObject> kind, string name, string spec) => (kind, $$$"""
        {"apiVersion":"{{{kind.Group}}}/{{{kind.Version}}}","kind":"{{{kind.Kind}}}",
         "metadata":{"name":"{{{name}}}","namespace":"{{{ClarionNamespace}}}"},"spec":{{{{spec}}}}}
        """);

    private static string Pod(
        string name, string ns, string labels, int number, string spec, string arguments) => $$$"""
        {"apiVersion":"v1","kind":"Pod",
         "metadata":{"name":"{{{name}}}","namespace":"{{{ns}}}","labels":{{{{labels}}}} },
         "spec":{{{{spec}}} "nodeName":"{{{LabNetwork.GetNodeName(number)}}}","terminationGracePeriodSeconds":0,
          "containers":[{"name":"clarion","image":"clarion-lab","args":[{{{arguments}}}]}]}}
        """;
}
