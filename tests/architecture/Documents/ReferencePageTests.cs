namespace Clarion.Tests.Architecture.Documents;

/// <summary>Checks that the generated pages in docs/reference match their sources.</summary>
public sealed class ReferencePageTests
{
    [Fact]
    public void CRD_reference_matches_the_schemas() =>
        GeneratedPage.AssertIsCurrent("docs/reference/crds.md", CrdPage.Render());

    [Fact]
    public void Annotation_reference_matches_the_documented_constants() =>
        GeneratedPage.AssertIsCurrent("docs/reference/annotations.md", AnnotationPage.Render());

    [Fact]
    public void Nginx_annotation_reference_matches_the_catalog() =>
        GeneratedPage.AssertIsCurrent("docs/reference/nginx-annotations.md", NginxAnnotationPage.Render());

    [Fact]
    public void List_of_differences_from_nginx_matches_the_catalog() =>
        GeneratedPage.AssertIsCurrent("docs/reference/nginx-differences.md", NginxAnnotationPage.RenderDifferences());

    [Fact]
    public void Helm_reference_matches_the_values_file() =>
        GeneratedPage.AssertIsCurrent("docs/reference/helm-values.md", HelmValuesPage.Render());

    [Fact]
    public void CLI_reference_matches_the_command_definitions() =>
        GeneratedPage.AssertIsCurrent("docs/reference/cli.md", CommandPage.Render());
}
