using System.Runtime.CompilerServices;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Support;

/// <summary>
/// Compares output with golden files that are stored next to the test. Set <c>CLARION_UPDATE=1</c> to regenerate the
/// files, and review the changes with git.
/// </summary>
internal static class Golden
{
    public const string UpdateVariable = "CLARION_UPDATE";

    public static bool IsUpdating => Environment.GetEnvironmentVariable(UpdateVariable) == "1";

    /// <summary>Compares the output with <c>Golden/NAME</c> next to the test's source file.</summary>
    public static void Verify(string name, string actual, [CallerFilePath] string source = "")
    {
        var path = Path.Combine(SourceTree.GetSourceFolder(source), "Golden", name);
        if (IsUpdating)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(path)!);
            File.WriteAllText(path, actual);
            return;
        }

        Assert.True(File.Exists(path), $"{path} is missing: run the test with {UpdateVariable}=1");
        Assert.Equal(File.ReadAllText(path), actual);
    }
}
