using Clarion.Testing.Processes;
using Clarion.Testing.Sources;

namespace Clarion.Testing.Routers;

/// <summary>A real BGP router that runs in a network namespace. Disposing it stops its processes.</summary>
public abstract class Router(string networkNamespace) : IAsyncDisposable
{
    protected string NetworkNamespace => networkNamespace;

    /// <summary>Starts or restarts the router with a configuration in its native syntax.</summary>
    public abstract Task StartAsync(string configuration, CancellationToken cancellation);

    /// <summary>Returns all learned routes and their attributes, as printed by the router's CLI.</summary>
    public abstract Task<string> ShowRoutesAsync(CancellationToken cancellation);

    /// <summary>Makes the router request a route refresh from a neighbor.</summary>
    public abstract Task RequestRouteRefreshAsync(string neighbor, CancellationToken cancellation);

    /// <summary>Makes the router close a session with a NOTIFICATION. The neighbor may reconnect immediately.</summary>
    public abstract Task ResetAsync(string neighbor, CancellationToken cancellation);

    /// <summary>Returns the router's log.</summary>
    public abstract Task<string> ReadLogAsync(CancellationToken cancellation);

    /// <summary>A regular expression that matches log lines about neighbor errors.</summary>
    public abstract string ErrorLogPattern { get; }

    public abstract ValueTask DisposeAsync();

    /// <summary>
    /// Reads an example configuration from docs/guides/bgp-routers.md, where optional lines are commented out.
    /// </summary>
    /// <param name="language">The language tag of the fenced code block.</param>
    /// <param name="options">Keywords that select the optional lines to uncomment.</param>
    public static string ReadExample(string language, params string[] options)
    {
        var lines = File.ReadAllLines(Path.Combine(SourceTree.Root, "docs/guides/bgp-routers.md"));
        if (!lines.Contains($"```{language}"))
            throw new InvalidOperationException($"docs/guides/bgp-routers.md has no \"{language}\" code block.");

        return string.Join('\n', lines.SkipWhile(line => line != $"```{language}").Skip(1)
            .TakeWhile(line => line != "```")
            .Select(line => options.Any(line.Contains) ? line.TrimStart('#', '!') : line)) + "\n";
    }

    /// <summary>Reads the example configuration for FRR with BFD, and adapts it to the test cluster's LAN.</summary>
    public static string ReadFrrExampleForCluster() =>
        ReadExample("frr", "bfd").Replace("10.0.0.", "10.89.0.", StringComparison.Ordinal);

    /// <summary>Creates a command that runs in the router's network namespace.</summary>
    protected Command CreateCommand(string program, params IEnumerable<string> arguments) =>
        new Command("ip", ["netns", "exec", networkNamespace, program, .. arguments]);
}
