using Clarion.Ipam.Reasons;
using Clarion.Model.Validation;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Model;

public sealed class ReasonCatalogTests
{
    [Fact]
    public void Every_reason_has_a_code_sentence_remedy_and_link()
    {
        Assert.Equal(Enum.GetNames<ValidationReason>(), ValidationReasons.Catalog.All.Select(text => text.Code));
        Assert.Equal(Enum.GetNames<AllocationReason>(), AllocationReasons.Catalog.All.Select(text => text.Code));
        Assert.All(ValidationReasons.Catalog.All.Concat(AllocationReasons.Catalog.All), AssertComplete);
        Assert.Equal(
            "https://clarion-lb.dev/reference/reasons/#invalidaddresses",
            ValidationReasons.Catalog[ValidationReason.InvalidAddresses].Link);
    }

    private static void AssertComplete(ReasonText text)
    {
        Assert.EndsWith(".", text.Sentence, StringComparison.Ordinal);
        Assert.EndsWith(".", text.Remedy, StringComparison.Ordinal);
        Assert.Equal($"https://clarion-lb.dev/reference/reasons/#{text.Code.ToLowerInvariant()}", text.Link);
    }
}
