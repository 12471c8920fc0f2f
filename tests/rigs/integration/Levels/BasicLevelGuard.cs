using Clarion.Testing.Sources;

namespace Clarion.Tests.Integration.Levels;

/// <summary>
/// An assembly fixture that fails a test of the basic level when it requests a tool, even if the tool is installed.
/// Otherwise the test would pass on its author's machine, and fail on one that has only the SDK.
/// </summary>
public sealed class BasicLevelGuard
{
    public BasicLevelGuard() => TestTools.Requested += RejectInBasicLevel;

    private static void RejectInBasicLevel(string tool)
    {
        var context = TestContext.Current;
        // The fixture of a class or of a collection starts before there is a test case.
        var traits = context.TestCase?.Traits ?? context.TestClass?.Traits ?? context.TestCollection?.Traits;
        if (traits?.GetValueOrDefault(FullLevelAttribute.TraitName)?.Contains(FullLevelAttribute.TraitValue) != true)
        {
            Assert.Fail(
                $"The test needs {tool}, but the basic level may need only the .NET SDK. Mark the test or its class "
                + "with [NeedsTools], or the class with [NeedsApiServer] if it starts kube-apiserver.");
        }
    }
}
