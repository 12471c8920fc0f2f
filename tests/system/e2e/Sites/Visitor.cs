using Clarion.Testing.Clusters;

namespace Clarion.Tests.E2E.Sites;

/// <summary>Creates the shell commands for the script <c>visitor</c>.</summary>
internal static class Visitor
{
    /// <summary>Returns the start of a command that runs with the names and the CA in a folder.</summary>
    public static string CreatePrefix(LabHost client, string folder) =>
        $"CLIENT_NAMESPACE={client.NetworkNamespace} tests/system/e2e/Sites/visitor {folder}";
}
