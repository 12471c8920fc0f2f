using System.Text;
using System.Text.Json.Nodes;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Commands.Vips;

/// <summary>Tests the manifests with the programs that read them. The kubeadm suite also runs them.</summary>
public sealed class VipManifestTests
{
    private const string UnusualPath = """/keys/a "b' \n %z $(HOME): #é,}""";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("--key-file vip.key", "Invalid path \"vip.key\"")]
    [InlineData("--key-file /etc/kubernetes/", "Invalid path \"/etc/kubernetes/\"")]
    [InlineData("--token-file /a/../b", "Invalid path \"/a/../b\"")]
    [InlineData("--kind daemonset --token-file /a", "--token-file /a has no effect")]
    [InlineData("--kind daemonset --key-file missing.key", "Cannot read the key file missing.key")]
    [InlineData("--kind daemonset --key-file /dev/null", "Base64")]
    [InlineData("--kind systemd --key-file /a\nUser=b", "control character")]
    [InlineData("--kind systemd --image clarion", "--image clarion has no effect")]
    [InlineData("--kind job", "Use pod, daemonset or systemd.")]
    [InlineData("--image a\"b", "Use an image name")]
    [InlineData("--address 192.0.2.6", "one address per IP family")]
    public async Task Invalid_options_print_an_error_and_no_manifest(string options, string error)
    {
        var run = await CliRun.RunAsync($"vip manifest --address 192.0.2.5 {options}");

        Assert.Equal((2, ""), (run.ExitCode, run.Output));
        Assert.Contains(error, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Default_image_is_the_image_of_the_other_components()
    {
        var image = File.ReadLines(Path.Combine(SourceTree.Root, "deploy/manifests/clarion.yaml"))
            .Select(line => line.Trim()).First(line => line.StartsWith("image: ", StringComparison.Ordinal));

        Assert.Contains($" {image}\n", await CreateAsync(), StringComparison.Ordinal);
    }

    [Fact]
    [NeedsTools]
    public async Task Systemd_accepts_the_unit_without_warnings()
    {
        TestTools.RequirePrograms("systemd-analyze");
        var unit = await CreateAsync("--kind", "systemd", "--key-file", UnusualPath);

        // The executable of the unit must exist.
        var verify = Command.Bash("""
            folder=$(mktemp -d) && trap 'rm -r "$folder"' EXIT
            sed 's/^ExecStart=clarion /ExecStart=true /' >"$folder/clarion-vip.service"
            systemd-analyze verify --recursive-errors=no "$folder/clarion-vip.service"
            """);
        var result = await (verify with { Input = unit }).RunAsync(Cancellation);

        Assert.Equal((0, ""), (result.ExitCode, result.Error));
    }

    private static async Task<string> CreateAsync(params string[] options)
    {
        var run = await CliRun.RunAsync(["vip", "manifest", "--address", "192.0.2.5", .. options]);
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
        return run.Output;
    }

    [NeedsApiServer]
    public sealed class OnApiServer(ApiServerFixture fixture)
    {
        [Fact]
        public async Task Static_pod_has_the_options_and_mounts_only_their_files()
        {
            var manifest = await CreateAsync(
                "--image", "1.0", "--address", "2001:db8::5", "--key-file", UnusualPath, "--status-port", "8000",
                "--token-file", "/token");

            var spec = (await ParseAsync(manifest))["Pod"]["spec"]!;

            var container = spec["containers"]![0]!;
            string[] files = [UnusualPath, "/token"];
            Assert.Equal(
                [
                    "vip", "--address=192.0.2.5", "--address=2001:db8::5",
                    """--key-file=/keys/a "b' \n %z $$(HOME): #é,}""", "--status-port=8000", "--token-file=/token",
                ],
                container["args"]!.AsArray().GetValues<string>());
            Assert.Equal("1.0", (string?)container["image"]);
            Assert.Equal(8000, (int?)container["ports"]![0]!["containerPort"]);
            Assert.Equal(files, container["volumeMounts"]!.AsArray().Select(mount => (string)mount!["mountPath"]!));
            Assert.Equal(files, spec["volumes"]!.AsArray().Select(volume => (string)volume!["hostPath"]!["path"]!));
        }

        [Fact]
        public async Task DaemonSet_gets_a_new_key_unless_a_key_file_is_given()
        {
            var first = await ParseAsync(await CreateAsync("--kind", "daemonset"));
            var second = await ParseAsync(await CreateAsync("--kind", "daemonset"));
            Assert.NotEqual(GetKeys(first), GetKeys(second));
            var keys = GetKeys(first) + GetKeys(second);
            var keyFile = Path.Combine((await fixture.GetApiServerAsync()).Folder, "vip.key");
            await File.WriteAllTextAsync(keyFile, keys, Cancellation);

            var third = await ParseAsync(await CreateAsync("--kind", "daemonset", "--key-file", keyFile));

            Assert.Equal(keys, GetKeys(third));
            Assert.Equal(first["DaemonSet"]["spec"]!.ToString(), third["DaemonSet"]["spec"]!.ToString());
        }

        [Theory]
        [InlineData("vip.addresses={192.0.2.5}")]
        [InlineData(
            "vip.addresses={192.0.2.5,fd00::},vip.extraArgs={--status-port=8000,--require-port=9345}",
            "--address=fd00::", "--status-port=8000", "--require-port=9345")]
        public async Task Chart_has_the_same_objects_except_for_the_Secret(string values, params string[] options)
        {
            var helm = new Command(
                TestTools.GetPath("helm"),
                [
                    "template", Path.Combine(SourceTree.Root, "deploy/chart"), "--show-only=templates/vip.yaml",
                    $"--set=vip.enabled=true,vip.rbac.enabled=false,{values}",
                ]);

            var chart = await ParseAsync(await helm.RunOrThrowAsync(Cancellation));
            var manifest = await ParseAsync(await CreateAsync(["--kind", "daemonset", .. options]));

            Assert.True(manifest.Remove("Secret"));
            Assert.Equal(manifest.Keys.Order(), chart.Keys.Order());
            Assert.All(manifest, entry => Assert.Equal(entry.Value.ToString(), chart[entry.Key].ToString()));
        }

        private static string GetKeys(Dictionary<string, JsonNode> objects) =>
            Encoding.UTF8.GetString(Convert.FromBase64String((string)objects["Secret"]["data"]!["key"]!));

        /// <summary>Returns each kind's object, with its defaults and without generated metadata.</summary>
        private async Task<Dictionary<string, JsonNode>> ParseAsync(string manifest)
        {
            var server = await fixture.GetApiServerAsync();
            var output = await server.RunKubectlAsync(
                """create -n kube-system --dry-run=server --validate=strict -f - -o 'jsonpath={@}{"\n"}'""",
                manifest, Cancellation);
            var objects = output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => JsonNode.Parse(line)!).ToDictionary(item => (string)item["kind"]!);
            foreach (var metadata in objects.Values.Select(item => item["metadata"]!.AsObject()))
            {
                metadata.Remove("uid");
                metadata.Remove("creationTimestamp");
                metadata.Remove("managedFields");
            }

            return objects;
        }
    }
}
