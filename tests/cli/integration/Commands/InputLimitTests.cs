using Clarion.CommandLine;

namespace Clarion.Tests.Integration.Commands;

/// <summary>Tests that the commands that read manifests name the limit that a file exceeds.</summary>
public sealed class InputLimitTests
{
    private const string TooDeep = "nested deeper than 60 levels";
    private const string TooLong = "aliases make the document more than 100 times as long";

    private const string Ingress = """
        apiVersion: networking.k8s.io/v1
        kind: Ingress
        spec: {ingressClassName: nginx, defaultBackend: {service: {name: web, port: {number: 80}}}}
        metadata:
          name: web

        """;

    private static readonly string[] CommandNames = ["validate", "migrate"];

    private static readonly Dictionary<string, (string Text, string Limit)> Inputs = new()
    {
        ["nested"] = ($"{Ingress}status: {Nest("1", 70)}", TooDeep),
        ["nested as JSON"] = ($"{{\"a\": {new string('[', 70)}{new string(']', 70)}}}", TooDeep),
        ["nested by aliases"] = (
            $"{Ingress}status:\n  a: &a {Nest("1", 40)}\n  b: {Nest("*a", 40)}", TooDeep),
        ["long alias"] = (
            $"{Ingress}  annotations:\n    a: &a {new string('x', 200_000)}\n" + Repeat(20_000, i => $"    k{i}: *a\n"),
            TooLong),
        ["long key in an alias"] = (
            $"{Ingress}status:\n- &a {{{new string('x', 1000)}: 1}}\n" + Repeat(1000, _ => "- *a\n"),
            TooLong),
        ["many documents"] = (Repeat(200, _ => CreateAliases(5)), TooLong),
        ["many smaller documents"] = (Repeat(200, _ => CreateAliases(3)), "values after expanding aliases"),
    };

    public static MatrixTheoryData<string, string> Cases => new(CommandNames, Inputs.Keys);

    public static TheoryData<string> Commands => [.. CommandNames];

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Document_past_a_limit_is_rejected_with_that_limit(string command, string input)
    {
        var run = await CliRun.RunAsync([command, "-"], Inputs[input].Text);

        Assert.NotEqual(ExitCode.Success, run.ExitCode);
        Assert.Contains(Inputs[input].Limit, run.ToString(), StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task Document_at_the_limit_of_depth_is_read(string command)
    {
        var shallow = await CliRun.RunAsync([command, "-"], $"{Ingress}status: {Nest("1", 1)}");

        Assert.Equal(shallow, await CliRun.RunAsync([command, "-"], $"{Ingress}status: {Nest("1", 59)}"));
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public async Task File_past_the_size_limit_is_rejected(string command)
    {
        var path = Path.GetTempFileName();
        try
        {
            using (var file = File.OpenWrite(path))
                file.SetLength(300L << 20);

            var run = await CliRun.RunAsync([command, path]);

            Assert.Equal(ExitCode.UsageError, run.ExitCode);
            Assert.Contains($"{path} is larger than the limit of 256 MiB", run.Error, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(path);
        }
    }

    [Fact]
    public async Task Endless_input_is_rejected_at_the_size_limit()
    {
        var run = await CliRun.RunAsync("validate /dev/zero");

        Assert.Equal(ExitCode.UsageError, run.ExitCode);
        Assert.Contains("/dev/zero is larger than the limit of 256 MiB", run.Error, StringComparison.Ordinal);
    }

    private static string Nest(string value, int depth) =>
        $"{Repeat(depth, _ => "{a: ")}{value}{new string('}', depth)}";

    /// <summary>Returns a document in which each level has ten aliases of the previous one.</summary>
    private static string CreateAliases(int levels) => "---\na0: &a0 [x,x,x,x,x,x,x,x,x,x]\n"
        + Repeat(levels - 1, i => $"a{i + 1}: &a{i + 1} [{Repeat(10, _ => $"*a{i},")}]\n");

    private static string Repeat(int count, Func<int, string> create) =>
        string.Concat(Enumerable.Range(0, count).Select(create));
}
