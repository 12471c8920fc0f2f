using Clarion.Placement.Bgp;
using Clarion.Routing.Snapshots;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Clarion.Tests.Architecture.Sources;

/// <summary>Checks the types in src for ambiguous names, and for code that can miss a new field.</summary>
public sealed class TypeTests
{
    private static readonly List<(string Path, BaseTypeDeclarationSyntax Type)> Types =
    [
        .. from path in Repository.FindSources("*.cs")
           let root = CSharpSyntaxTree.ParseText(File.ReadAllText(Repository.GetPath(path))).GetRoot()
           from type in root.DescendantNodes().OfType<BaseTypeDeclarationSyntax>()
           select (path, type),
    ];

    /// <remarks>
    /// Nested types may share a name with each other. Each folder can have a class Log for its log messages.
    /// </remarks>
    [Fact]
    public void No_other_type_has_the_name_of_a_top_level_type() => Rule.AssertNoViolations(
        from entry in Types
        group entry by entry.Type.Identifier.Text into namesakes
        where namesakes.Key != "Log" && namesakes.Any(entry => entry.Type.Parent is not TypeDeclarationSyntax)
        where namesakes.DistinctBy(entry => GetScope(entry.Type)).Count() > 1
        let paths = string.Join(" and ", namesakes.Select(entry => entry.Path))
        select $"Type {namesakes.Key} is declared in {paths}. Give each type its own name.");

    [Fact]
    public void Records_use_the_equality_that_the_compiler_generates() => Rule.AssertNoViolations(
        from entry in Types
        where entry.Type is RecordDeclarationSyntax
        from method in entry.Type.ChildNodes().OfType<MethodDeclarationSyntax>()
        where method.Identifier.Text is nameof(Equals) or nameof(GetHashCode)
        select $"{entry.Path}: Record {entry.Type.Identifier} declares {method.Identifier}, which would miss a new "
            + "field. Remove the method, and use ValueArray or ByReference for the fields that need it.");

    [Theory]
    [InlineData(typeof(UpstreamRule))]
    [InlineData(typeof(RoutePolicy))]
    public void Every_property_of_a_merged_record_is_a_required_constructor_parameter(Type type)
    {
        var parameters = type.GetConstructors().SelectMany(constructor => constructor.GetParameters())
            .Where(parameter => !parameter.IsOptional).Select(parameter => parameter.Name);
        var properties = type.GetProperties().Where(property => property.CanWrite).Select(property => property.Name);
        Assert.Empty(properties.Except(parameters));
    }

    /// <summary>Returns the enclosing namespace and types, which are the same for all parts of a type.</summary>
    private static string GetScope(SyntaxNode type) => string.Join('.', type.Ancestors().Select(node => node switch
    {
        BaseNamespaceDeclarationSyntax ns => ns.Name.ToString(),
        TypeDeclarationSyntax outer => outer.Identifier.Text,
        _ => "",
    }));
}
