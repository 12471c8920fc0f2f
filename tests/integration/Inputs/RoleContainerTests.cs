using Clarion.Api.Core;
using Clarion.Inputs;

namespace Clarion.Tests.Integration.Inputs;

public sealed class RoleContainerTests
{
    [Theory]
    [InlineData("--ignore-exclude-lb", true)]
    [InlineData("--ignore-exclude-lb=1", true)]
    [InlineData("--ignore-exclude-lb true", true)]
    [InlineData("--ignore-exclude-lb --port=7472", true)]
    [InlineData("--ignore-exclude-lb=false", false)]
    [InlineData("--ignore-exclude-lb false", false)]
    [InlineData("--port=7472", false)]
    public void The_exclude_label_is_ignored_as_the_speaker_reads_its_option(string arguments, bool expected)
    {
        var pod = new Pod { Spec = new() { Containers = [new() { Name = "speaker", Args = arguments.Split(' ') }] } };
        Assert.Equal(expected, EligibilityOptions.Of([pod]).IgnoresExcludeLabel);
    }
}
