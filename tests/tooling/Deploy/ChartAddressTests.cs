namespace Clarion.Tests.Tooling.Deploy;

/// <summary>Tests that a mistyped address fails in Helm, and not later in a pod that never becomes ready.</summary>
public sealed class ChartAddressTests
{
    private const string NoRange = "is neither a CIDR nor a range. Use complete IPs";

    [Theory]
    [InlineData("10.0.0.200-250", "Write 10.0.0.200-10.0.0.250.")]
    [InlineData("2001:db8::10-20", "Write 2001:db8::10-2001:db8::20.")]
    [InlineData("10.0.0.200/24", "Write 10.0.0.200/32 for one IP, 10.0.0.200-LAST for a range, or 10.0.0.0/24 for")]
    [InlineData("2001:db8::10/64", "would hand out all of 2001:db8::/64. Write 2001:db8::10/128 for one IP")]
    [InlineData("fd00::5", "For a single IP, write fd00::5/128.")]
    [InlineData("10.0.0.1-fd00::1", "mixes IPv4 and IPv6")]
    [InlineData("10.0.0.0/24,10.0.0.255-10.0.1.9", "overlaps \"10.0.0.0/24\"")]
    [InlineData("10.0.0.200-20", NoRange)]
    [InlineData("10.0.0.010-10.0.0.020", NoRange)]
    [InlineData("10.0.0.200-10.0.0.256", NoRange)]
    [InlineData("10.0.0.200-10.0.250", NoRange)]
    [InlineData("10.0.0.1-10.0.0.2-10.0.0.3", NoRange)]
    [InlineData("10.0.0.1-10.0.0.9/24", NoRange)]
    [InlineData("10.0.0.0/33", NoRange)]
    [InlineData("10.0.0.0/", NoRange)]
    [InlineData("2001:db8::/129", NoRange)]
    [InlineData("1:2:3:4:5:6:7/112", NoRange)]
    [InlineData("1:2:3:4:5:6:7:8:9/128", NoRange)]
    [InlineData("1:2:3:4::5:6:7:8/128", NoRange)]
    [InlineData("1::2::3/128", NoRange)]
    public void Chart_rejects_mistyped_addresses_and_names_the_right_form(string entries, string expected)
    {
        var exception = Chart.AssertRejects($"--set=addresses={{{entries}}}");

        Assert.Contains($"\"{entries.Split(',')[^1]}\" in addresses", exception.Message, StringComparison.Ordinal);
        Assert.Contains(expected, exception.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.0.0/24,10.0.1.0 - 10.0.1.0,10.0.1.1/32,10.0.2.0/024")]
    [InlineData("0.0.0.0/0,::/0")]
    [InlineData("2001:DB8::/64,2001:db8:0:1::/64,1:2:3:4:5:6:7:8/128,64:ff9b::192.0.2.1/128")]
    [InlineData("::ffff:192.0.2.0/120,::ffff:192.0.3.1-192.0.3.9")]
    public void Chart_passes_valid_addresses_to_the_controller(string entries) => Assert.Contains(
        $"--addresses={entries}", Chart.Render($"--set=addresses={{{entries}}}"), StringComparison.Ordinal);

    [Theory]
    [InlineData("ingress.service.loadBalancerIPs", "10.0.0.256")]
    [InlineData("vip.addresses", "10.0.5")]
    public void Chart_rejects_a_mistyped_IP(string name, string ip) => Assert.Contains(
        $"\"{ip}\" in {name} is not an IP.",
        Chart.AssertRejects($"--set={name}={{{ip}}}").Message,
        StringComparison.Ordinal);
}
