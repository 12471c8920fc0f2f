namespace Clarion.Api.Vocabulary;

/// <summary>Types of conditions that Clarion reads or writes.</summary>
public static class ConditionTypes
{
    /// <summary>The readiness condition of a Node or a Pod.</summary>
    public const string Ready = "Ready";

    /// <summary>The Node condition that is True if the node's network is not configured.</summary>
    public const string NetworkUnavailable = "NetworkUnavailable";

    /// <summary>
    /// The Service condition that shows whether the Service has all its requested IPs. The controller sets it.
    /// </summary>
    public const string AddressAllocated = Annotations.ClarionPrefix + "AddressAllocated";

    /// <summary>Whether Services are waiting for an IPAddressPool. Only an active pool has this condition.</summary>
    public const string Exhausted = "Exhausted";

    /// <summary>
    /// The Service condition that the controller sets to False while no node announces the Service. The condition is
    /// absent otherwise.
    /// </summary>
    public const string Announced = Annotations.ClarionPrefix + "Announced";

    /// <summary>
    /// The Service condition that the controller sets to False while the Service is Down or Degraded, and to Unknown
    /// while facts are missing. The condition is absent otherwise.
    /// </summary>
    public const string Healthy = Annotations.ClarionPrefix + "Healthy";

    /// <summary>
    /// The Service condition that the controller sets to True while another controller overwrites the load balancer
    /// IPs in the status. The condition is absent otherwise.
    /// </summary>
    public const string StatusConflict = Annotations.ClarionPrefix + "StatusConflict";

    /// <summary>
    /// The Service condition that the controller sets to False from the assignment of an IP until its first
    /// announcement. Only such an IP waits while another host replies for it. The condition is absent otherwise.
    /// </summary>
    public const string AddressInService = Annotations.ClarionPrefix + "AddressInService";

    /// <summary>
    /// On a Service that requests stable flows, this condition shows whether the feature is active. On a speaker's
    /// ConfigurationState, it shows whether the node supports the feature.
    /// </summary>
    public const string StableFlows = Annotations.ClarionPrefix + "StableFlows";

    /// <summary>The <c>status</c> value of a condition that is met.</summary>
    public const string True = "True";
}
