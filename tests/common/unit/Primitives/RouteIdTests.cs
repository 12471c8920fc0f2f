using Clarion.Primitives;

namespace Clarion.Tests.Unit.Primitives;

public sealed class RouteIdTests
{
    [Theory]
    [InlineData("HTTPRoute", "shop/www")]
    [InlineData("UDPRoute", "shop/www")]
    [InlineData("Ingress", "shop/www (Ingress)")]
    public void Object_survives_a_round_trip_through_the_text(string kind, string text)
    {
        var created = kind == "Ingress" ? RouteId.ForIngress("shop", "www") : RouteId.ForRoute("shop", "www");
        var parsed = RouteId.Parse(text);

        Assert.Equal(text, created.Text);
        Assert.Equal(created, parsed);
        Assert.Equal(kind == "Ingress", parsed.IsIngress);
        Assert.Equal(new ObjectId(kind, "shop", "www"), parsed.ToObjectId(parsed.IsIngress ? "HTTPRoute" : kind));
    }

    [Theory]
    [InlineData("shop/www", "shop", "www", "")]
    [InlineData("clarion/public (IngressClass)", "clarion", "public", "IngressClass")]
    [InlineData("shop/www (Ingress)/path 0 (Policy)", "shop", "www (Ingress)/path 0", "Policy")]
    [InlineData("www", "", "www", "")]
    [InlineData("shop/www)", "shop", "www)", "")]
    [InlineData(" ()", "", "", "")]
    [InlineData("", "", "", "")]
    public void Qualified_name_has_empty_parts_where_the_text_lacks_them(
        string text, string ns, string name, string kind)
    {
        var parts = new QualifiedName(text);

        Assert.Equal((ns, name, kind), (parts.Namespace.ToString(), parts.Name.ToString(), parts.Kind.ToString()));
    }

    [Fact]
    public void Reading_and_comparing_does_not_allocate()
    {
        var route = RouteId.Parse("shop/www (Ingress)");
        var other = RouteId.ForIngress("shop", "www");
        bool Read() => route == other && route.GetHashCode() == other.GetHashCode() && route.Namespace is "shop"
            && route.Name is "www";

        Allocations.AssertNone(() => Read());
        Assert.True(Read());
    }
}
