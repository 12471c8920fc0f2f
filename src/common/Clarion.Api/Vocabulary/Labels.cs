using System.Security.Cryptography;
using System.Text;

namespace Clarion.Api.Vocabulary;

/// <summary>Label names and label selectors.</summary>
public static class Labels
{
    /// <summary>The Node label that excludes the node from load balancing.</summary>
    public const string ExcludeFromLoadBalancers = "node.kubernetes.io/exclude-from-external-load-balancers";

    public const string SpeakerPodSelector = "app=metallb,component=speaker";

    public const string ControllerPodSelector = "app=metallb,component=controller";

    public const string ControllerAndSpeakerPodSelector = "app=metallb,component in (controller,speaker)";

    public const string GatewayProxyPodSelector = "app=metallb,component=gateway-proxy";

    /// <summary>Selects the gateway controller and proxy pods.</summary>
    public const string GatewayPodSelector = "app=metallb,component in (gateway-controller,gateway-proxy)";

    /// <summary>The Pod label that names the component that the pod runs.</summary>
    public const string Component = "component";

    /// <summary>The label that names the tool that manages an object.</summary>
    public const string ManagedBy = "app.kubernetes.io/managed-by";

    /// <summary>The value of <see cref="ManagedBy"/> on the objects for the Helm value <c>addresses</c>.</summary>
    public const string ManagedByController = "clarion-controller";

    /// <summary>The ConfigurationState label that names the component: controller or speaker.</summary>
    public const string ComponentType = "metallb.io/component-type";

    /// <summary>The label that names the node on a speaker's ConfigurationState.</summary>
    public const string NodeName = "metallb.io/node-name";

    /// <summary>The ServiceL2Status label that names the announcing node.</summary>
    public const string AnnouncingNode = "metallb.io/node";

    /// <summary>The ServiceL2Status label that holds the name of the Service.</summary>
    public const string AnnouncedServiceName = "metallb.io/service-name";

    /// <summary>The ServiceL2Status label that holds the namespace of the Service.</summary>
    public const string AnnouncedServiceNamespace = "metallb.io/service-namespace";

    /// <summary>
    /// Returns the label value for an object name. A name can have 253 characters and a label value only 63, so the end
    /// of a longer name is replaced with a hash.
    /// </summary>
    public static string ToValue(string name)
    {
        const int MaxLength = 63;
        const int HashBytes = 8;
        if (name.Length <= MaxLength)
            return name;
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(name));
        var suffix = $"-{Convert.ToHexStringLower(hash, 0, HashBytes)}";
        return name[..(MaxLength - suffix.Length)] + suffix;
    }
}
