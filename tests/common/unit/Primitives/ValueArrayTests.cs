using System.Collections.Immutable;
using Clarion.Primitives;

namespace Clarion.Tests.Unit.Primitives;

public sealed class ValueArrayTests
{
    [Fact]
    public void Records_with_the_same_elements_are_equal()
    {
        var first = new Holder(["a", "b"]);
        var second = new Holder(ImmutableArray.Create("a", "b"));

        Assert.True(first == second);
        Assert.Equal(first.GetHashCode(), second.GetHashCode());
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b,a")]
    [InlineData("a,b,c")]
    public void Records_differ_if_the_elements_or_their_order_differ(string elements) =>
        Assert.False(new Holder(["a", "b"]) == new Holder([.. elements.Split(',')]));

    [Fact]
    public void Default_value_is_empty()
    {
        var holder = new Holder(default(ValueArray<string>));

        Assert.True(holder == new Holder([]));
        Assert.Empty(holder.Items);
    }

    private sealed record Holder(ValueArray<string> Items);
}
