using Clarion.Api.Core;
using Clarion.Inputs;

namespace Clarion.Tests.Integration.Inputs;

public sealed class ComponentContainerTests
{
    [Theory]
    [InlineData("--ignore-exclude-lb", true)]
    [InlineData("--ignore-exclude-lb=1", true)]
    [InlineData("--ignore-exclude-lb true", true)]
    [InlineData("--ignore-exclude-lb --port=7472", true)]
    [InlineData("--ignore-exclude-lb=false", false)]
    [InlineData("--ignore-exclude-lb false", false)]
    [InlineData("--port=7472", false)]
    public void Ignore_exclude_lb_option_is_parsed_as_the_speaker_parses_it(string arguments, bool expected)
    {
        var container = new Container { Name = "speaker", Args = arguments.Split(' ') };
        var pod = new Pod { Spec = new PodSpec { Containers = [container] } };
        Assert.Equal(expected, EligibilityOptions.FromPods([pod]).IgnoresExcludeLabel);
    }
}
