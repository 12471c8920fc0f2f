using Clarion.Model.Services;

namespace Clarion.Tests.Unit.Model;

public sealed class AddressRecordTests
{
    private static readonly ServiceName Name = new("shop", "web");

    [Theory]
    [InlineData("service=shop/web ips=10.0.0.1")]
    [InlineData("service=shop/web ips=10.0.0.1,fd00::1 pool=legacy pool=name")]
    [InlineData("service=shop/web conflicts=10.0.0.1,10.0.0.2 pool=first")]
    public void Record_is_formatted_as_it_was_parsed(string text) =>
        Assert.Equal(text, AddressRecord.Parse(text, Name).Format(Name));

    [Theory]
    [InlineData("service=shop/copy ips=10.0.0.1")]
    [InlineData("service=staging/web ips=10.0.0.1")]
    [InlineData("service=shop/web2 ips=10.0.0.1")]
    [InlineData("service=shop/web ips=nonsense,")]
    [InlineData("10.0.0.1")]
    [InlineData("")]
    public void Record_of_another_Service_or_without_a_valid_address_is_empty(string text) =>
        Assert.Equal(default, AddressRecord.Parse(text, Name));
}
