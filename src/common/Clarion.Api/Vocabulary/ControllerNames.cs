namespace Clarion.Api.Vocabulary;

/// <summary>The names by which Clarion's controllers identify themselves in Kubernetes objects.</summary>
public static class ControllerNames
{
    /// <summary>The <c>controllerName</c> in Clarion's GatewayClasses and in the status of their routes.</summary>
    public const string Gateway = "clarion-lb.dev/gateway";

    /// <summary>The <c>spec.controller</c> of Clarion's IngressClasses.</summary>
    public const string Ingress = "clarion-lb.dev/ingress";
}
