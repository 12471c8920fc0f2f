using Clarion.Api.Core;
using Clarion.Speaker.Layer2;

namespace Clarion.Tests.Integration.Speaker.Layer2;

/// <summary>Tests reading the interface exclusion list from the metallb-excludel2 ConfigMap.</summary>
public sealed class ExclusionReaderTests
{
    [Fact]
    public void ConfigMap_list_replaces_the_default_list()
    {
        var configMap = CreateConfigMap("announcedInterfacesToExclude:\n- ^eth[1-3]$\n- ^wg");
        Assert.True(ExclusionReader.TryRead(configMap, out var exclusion, out _));
        Assert.True(exclusion.Excludes("eth2"));
        Assert.True(exclusion.Excludes("wg0"));
        Assert.False(exclusion.Excludes("docker0"));
    }

    [Fact]
    public void MetalLB_default_list_applies_without_the_ConfigMap()
    {
        Assert.True(ExclusionReader.TryRead(null, out var exclusion, out _));
        Assert.True(exclusion.Excludes("docker0"));
    }

    [Theory]
    [InlineData("announcedInterfacesToExclude: [", "line ")]
    [InlineData("exclude: [a]", "the list announcedInterfacesToExclude is missing")]
    [InlineData("", "the list announcedInterfacesToExclude is missing")]
    [InlineData("announcedInterfacesToExclude: [{}]", "is not a string")]
    [InlineData("announcedInterfacesToExclude: ['(']", "'('")]
    public void Invalid_list_is_rejected_with_the_location_of_the_error(string text, string expectedMessage)
    {
        Assert.False(ExclusionReader.TryRead(CreateConfigMap(text), out _, out var error));
        Assert.StartsWith("ConfigMap/metallb-excludel2 data.excludel2.yaml: ", error, StringComparison.Ordinal);
        Assert.Contains(expectedMessage, error, StringComparison.Ordinal);
    }

    [Fact]
    public void Valid_entries_of_an_invalid_list_apply_in_addition_to_the_default_list()
    {
        var configMap = CreateConfigMap("announcedInterfacesToExclude: ['^mgmt', '(', {}, '^wg']");
        Assert.False(ExclusionReader.TryRead(configMap, out var exclusion, out _));
        Assert.Equal(
            [true, true, true, false], new[] { "mgmt0", "wg0", "docker0", "eth0" }.Select(exclusion.Excludes));
    }

    private static ConfigMap CreateConfigMap(string text) => new()
    {
        Metadata = new Api.Meta.ObjectMeta() { Name = "metallb-excludel2" },
        Data = new Dictionary<string, string> { ["excludel2.yaml"] = text },
    };
}
