using System.Runtime.CompilerServices;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Support;

/// <summary>Locates the example files next to a test's source file.</summary>
internal static class Examples
{
    /// <summary>Returns the path of <c>Examples/NAME</c>.</summary>
    public static string GetPath(string name, [CallerFilePath] string source = "") =>
        Path.Combine(SourceTree.GetSourceFolder(source), "Examples", name);
}
