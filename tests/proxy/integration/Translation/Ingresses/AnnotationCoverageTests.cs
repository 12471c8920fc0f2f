using System.Reflection;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

public sealed class AnnotationCoverageTests
{
    [Fact]
    public void Every_supported_annotation_has_an_end_to_end_test()
    {
        var covered =
            from type in typeof(AnnotationTest).Assembly.GetTypes()
            where type.IsSubclassOf(typeof(AnnotationTest))
            from method in type.GetMethods()
            from name in method.GetCustomAttribute<CoversAttribute>()?.Names.Split(' ') ?? []
            select name;
        var supported = NginxAnnotationCatalog.All.Where(info => info.Support == AnnotationSupport.Supported);

        Assert.Equal(supported.Select(info => info.Name), covered.Distinct().Order(StringComparer.Ordinal));
    }
}
