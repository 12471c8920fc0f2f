using Clarion.Manifests.Output;
using Clarion.Testing.Sources;

namespace Clarion.Tests.Tooling.Deploy;

/// <summary>Renders the chart of the checkout under test.</summary>
internal static class Chart
{
    public static Helm Helm => new(TestTools.GetPath("helm"));

    public static string Render(params string[] options) => Helm.RenderTemplate(Repository.Root, options);

    /// <summary>Asserts that the chart rejects the options, and returns Helm's error.</summary>
    public static InvalidOperationException AssertRejects(params string[] options)
    {
        var helm = Helm;
        return Assert.Throws<InvalidOperationException>(() => helm.RenderTemplate(Repository.Root, options));
    }
}
