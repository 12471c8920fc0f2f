using System.Text.Json.Nodes;
using Clarion.Testing.Processes;
using Clarion.Testing.Sources;
using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Commands;

/// <summary>Tests the manifests with the programs that read them. The kubeadm suite also runs them.</summary>
public sealed class VipManifestTests
{
    private const string UnusualPath = """/keys/a "b' \n %z $(HOME): #é,}""";

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("--key-file vip.key", "Invalid path \"vip.key\"")]
    [InlineData("--key-file /etc/kubernetes/", "Invalid path \"/etc/kubernetes/\"")]
    [InlineData("--client-certificate /a/../b", "Invalid path \"/a/../b\"")]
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
        [Theory]
        [InlineData("pod", ".spec")]
        [InlineData("daemonset", ".spec.template.spec")]
        public async Task Api_server_reads_the_options_and_only_their_files(string kind, string specPath)
        {
            var server = await fixture.GetApiServerAsync();
            var manifest = await CreateAsync(
                "--kind", kind, "--image", "1.0", "--address", "2001:db8::5", "--key-file", UnusualPath,
                "--status-port", "8000", "--client-certificate", "/client.pem", "--client-key", "/client.pem");

            var spec = JsonNode.Parse(await server.RunKubectlAsync(
                $"create -n kube-system --dry-run=server --validate=strict -f - -o 'jsonpath={{{specPath}}}'",
                manifest, Cancellation))!;

            var container = spec["containers"]![0]!;
            string[] files = [UnusualPath, "/client.pem"];
            Assert.Equal(
                [
                    "vip", "--address=192.0.2.5", "--address=2001:db8::5",
                    """--key-file=/keys/a "b' \n %z $$(HOME): #é,}""", "--status-port=8000",
                    "--client-certificate=/client.pem", "--client-key=/client.pem",
                ],
                container["args"]!.AsArray().GetValues<string>());
            Assert.Equal("1.0", (string?)container["image"]);
            Assert.Equal(8000, (int?)container["ports"]![0]!["containerPort"]);
            Assert.Equal(files, container["volumeMounts"]!.AsArray().Select(mount => (string)mount!["mountPath"]!));
            Assert.Equal(files, spec["volumes"]!.AsArray().Select(volume => (string)volume!["hostPath"]!["path"]!));
        }
    }
}
