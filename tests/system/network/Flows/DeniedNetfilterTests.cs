using Clarion.Linux.Interop;
using Clarion.Tests.Network.Membership;
using Clarion.Tests.Network.Topology;

namespace Clarion.Tests.Network.Flows;

/// <summary>Tests speakers whose security policy denies netfilter's netlink socket.</summary>
public sealed class DeniedNetfilterTests
{
    [Fact]
    public async Task Speakers_name_the_security_policy_and_keep_announcing()
    {
        // SELinux returns EACCES, and seccomp profiles usually return EPERM, like a missing capability.
        Errno[] errors = [Errno.EACCES, Errno.EPERM];
        await using var cluster = new TwoNodeCluster
        {
            WrapSpeaker = (number, command) =>
                $"{NamespacedProcess.HostExecutable} deny-netfilter {errors[number - 1]:D} {command} --stable-flows",
        };
        await cluster.StartAsync(nodeAddressPrefix: "10.9.0.", gateway: TwoNodeCluster.HubAddress);

        var owner = await cluster.WaitForSingleOwnerAsync();
        for (var number = 1; number <= 2; number++)
        {
            var line = await cluster.GetSpeaker(number).WaitForLineAsync(
                line => line.Contains("Stable flows are disabled", StringComparison.Ordinal));
            Assert.Matches($"security policy on node n{number} .*{errors[number - 1]}.*seLinuxOptions", line);
        }

        await cluster.GetNode(owner).RunIpAsync("link set eth0 down");
        Assert.NotEqual(owner, await cluster.WaitForSingleOwnerAsync());
    }
}
