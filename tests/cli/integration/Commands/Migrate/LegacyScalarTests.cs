using System.Text.Json.Nodes;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.CommandLine;
using Clarion.Inputs;
using Clarion.Kubernetes.Yaml;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Tests that unquoted strings in a legacy configuration keep their text, as in MetalLB 0.12.</summary>
public sealed class LegacyScalarTests
{
    public static TheoryData<string> Scalars => ["123456", "012345", "0x1F", "1e3", "1.50", "1234_5678", "yes", ".inf"];

    [Theory]
    [MemberData(nameof(Scalars))]
    public async Task Migration_of_a_ConfigMap_keeps_the_password_and_labels(string scalar)
    {
        var configMap = new JsonObject
        {
            ["apiVersion"] = "v1",
            ["kind"] = "ConfigMap",
            ["metadata"] = new JsonObject { ["name"] = "config", ["namespace"] = "metallb-system" },
            ["data"] = new JsonObject { ["config"] = CreateConfiguration(scalar) },
        };

        await AssertMigrationKeepsAsync(scalar, configMap.ToJsonString());
    }

    [Theory]
    [InlineData("012345")]
    [InlineData("yes")]
    public Task Migration_of_a_file_without_the_ConfigMap_keeps_the_password_and_labels(string scalar) =>
        AssertMigrationKeepsAsync(scalar, CreateConfiguration(scalar));

    [Theory]
    [MemberData(nameof(Scalars))]
    public void Components_read_the_password_as_it_is_written(string scalar)
    {
        var document = LegacyConfigMap.Read(new ConfigMap
        {
            Metadata = new ObjectMeta { Name = "config" },
            Data = new Dictionary<string, string> { ["config"] = CreateConfiguration(scalar) },
        });

        Assert.Equal(scalar, (string?)document.Root!["peers"]![0]!["password"]);
    }

    private static string CreateConfiguration(string scalar) => $$"""
        peers:
        - peer-address: 10.0.0.1
          peer-asn: 64501
          my-asn: 64500
          ebgp-multihop: yes
          password: {{scalar}}
          node-selectors: [{match-labels: {rack: 01, gpu: no} }]
        address-pools: [{name: default, protocol: bgp, addresses: [192.0.2.0/24]}]
        """;

    private static async Task AssertMigrationKeepsAsync(string password, string input)
    {
        var run = await CliRun.RunAsync(["migrate", "-"], input);

        Assert.Equal(ExitCode.Success, run.ExitCode);
        var objects = YamlText.ParseAll(run.Output, out _).Select(document => document.Root).OfType<JsonObject>()
            .ToDictionary(item => (string)item["kind"]!);
        Assert.Equal(password, (string?)objects["Secret"]["stringData"]!["password"]);
        var peer = objects["BGPPeer"]["spec"]!;
        Assert.Equal("""[{"matchLabels":{"rack":"01","gpu":"no"}}]""", peer["nodeSelectors"]!.ToJsonString());
        Assert.True((bool?)peer["ebgpMultiHop"]);
    }
}
