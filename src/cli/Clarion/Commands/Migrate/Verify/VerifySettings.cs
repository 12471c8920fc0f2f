using Clarion.Migration.Verification;

namespace Clarion.Commands.Migrate.Verify;

/// <summary>The options of <c>clarion migrate verify</c>.</summary>
internal sealed class VerifySettings
{
    private readonly Option<string[]> hosts = CreateHostOption(
        "--host", "Request only this host, or the hosts that match a wildcard such as *.example.com.");
    private readonly Option<string[]> paths = CreatePathOption("--path", "Request only paths with this prefix.");
    private readonly Option<string[]> excludedHosts = CreateHostOption("--exclude-host", "Skip this host or wildcard.");
    private readonly Option<string[]> excludedPaths = CreatePathOption(
        "--exclude-path", "Skip paths with this prefix.");

    public Argument<string[]> Files { get; } = new("file")
    {
        Description = "Manifests, or directories that contain them. Use - for standard input. "
            + "Default: read the cluster.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    public Setting<ProxyAddress?> OldProxy { get; } = CreateAddressSetting("--old", "the old proxy");

    public Setting<ProxyAddress?> NewProxy { get; } = CreateAddressSetting("--new", "Clarion's proxy");

    public Setting<int> Rate { get; } = new(
        "--rate", null, "Maximum requests per second to both proxies together, from 1 to 1000. Default: 5.", 5,
        OptionParsers.CreateIntegerParser(1, 1000))
    {
        HelpName = "NUMBER",
    };

    public Option<bool> IsDryRun { get; } = new("--dry-run") { Description = "List the requests, and send none." };

    public Option<bool> IsConfirmed { get; } = new("--yes", "-y") { Description = "Skip the confirmation prompt." };

    public Setting<OutputFormat> Format { get; } = OutputSetting.Create();

    public void AddTo(Command command)
    {
        command.Add(Files);
        Option[] options =
            [OldProxy, NewProxy, hosts, paths, excludedHosts, excludedPaths, Rate, IsDryRun, IsConfirmed, Format];
        foreach (var option in options)
            command.Add(option);
    }

    public RequestFilter GetFilter(ParseResult parsed) => new(
        parsed.GetValue(hosts) ?? [], parsed.GetValue(paths) ?? [],
        parsed.GetValue(excludedHosts) ?? [], parsed.GetValue(excludedPaths) ?? []);

    private static Setting<ProxyAddress?> CreateAddressSetting(string name, string proxy) => new(
        name, null, $"Address of {proxy}, as HOST or HOST:HTTP_PORT,HTTPS_PORT. Default: discovered.", null,
        ParseAddress)
    {
        HelpName = "ADDRESS",
    };

    private static ProxyAddress ParseAddress(string text)
    {
        const string Fix = "Use a host, or a host with its HTTP and HTTPS ports, such as 192.0.2.1:8080,8443.";
        if (text.Contains('/', StringComparison.Ordinal))
            throw new FormatException(Fix);
        var parts = text.Split(',', 2);
        var http = OptionParsers.CreateEndpointParser(80)(parts[0]);
        var httpsPort = parts.Length == 2 ? OptionParsers.CreateIntegerParser(1, ushort.MaxValue)(parts[1]) : 443;
        if (http.Port == httpsPort || http.Host is "0.0.0.0" or "::")
            throw new FormatException(Fix);
        return new ProxyAddress(http.Host, http.Port, httpsPort);
    }

    private static Option<string[]> CreateHostOption(string name, string description) => CreateFilterOption(
        name, "HOST", description, "Use one hostname, or a wildcard such as *.example.com.",
        host => Uri.CheckHostName(host is ['*', '.', .. var domain] ? domain : host) != UriHostNameType.Unknown);

    private static Option<string[]> CreatePathOption(string name, string description) => CreateFilterOption(
        name, "PREFIX", description, "Use one prefix without wildcards, such as /api.",
        path => path.StartsWith('/') && !path.Contains('*', StringComparison.Ordinal)
            && !path.Contains(",/", StringComparison.Ordinal));

    /// <summary>Creates a validated filter. A malformed exclusion would let unwanted requests through.</summary>
    private static Option<string[]> CreateFilterOption(
        string name, string helpName, string description, string fix, Func<string, bool> isValid)
    {
        var option = new Option<string[]>(name) { Description = $"{description} Repeatable.", HelpName = helpName };
        option.Validators.Add(result =>
        {
            foreach (var token in result.Tokens.Where(token => !isValid(token.Value)))
                result.AddError($"Invalid value \"{token.Value}\" for {name}. {fix}");
        });
        return option;
    }
}
