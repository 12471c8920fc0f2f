namespace Clarion.Tests.E2E.Setup;

/// <summary>Stands in for the CRD of another project, so that the API server stores its objects unchanged.</summary>
internal static class SchemalessCrd
{
    /// <summary>Returns the shell commands that install version v1 of a resource.</summary>
    /// <param name="scope">Either <c>Cluster</c> or <c>Namespaced</c>.</param>
    public static string CreateInstallScript(string group, string kind, string scope)
    {
        var plural = $"{kind.ToLowerInvariant()}s";
        return $$"""
            set -e
            kubectl apply -f - <<'EOF'
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: {name: {{plural}}.{{group}} }
            spec:
              group: {{group}}
              scope: {{scope}}
              names: {kind: {{kind}}, plural: {{plural}} }
              versions:
              - name: v1
                served: true
                storage: true
                schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true} }
            EOF
            kubectl wait --for=condition=Established crd/{{plural}}.{{group}}
            """;
    }
}
