using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Clarion.Testing.Network;
using Clarion.Testing.Processes;
using Clarion.Testing.Waiting;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Framing;

/// <summary>A request as a server has parsed it.</summary>
/// <param name="Connection">Identifies the connection among the open connections of the server.</param>
/// <param name="Line">The method and the target, or the first line of a request that the server cannot parse.</param>
/// <param name="IsComplete">Whether the server has read the body and found its regular end.</param>
internal sealed record ParsedRequest(int Connection, string Line, string Body, bool IsComplete);

/// <summary>
/// A server process that prints each request as a JSON array with the fields of <see cref="ParsedRequest"/>. The
/// folder <c>Servers</c> has the applications.
/// </summary>
internal sealed class RealServer : IAsyncDisposable
{
    private static readonly string Applications = Path.Combine(AppContext.BaseDirectory, "Fuzzing/Framing/Servers");

    private readonly int port = FreePorts.Take(1)[0];
    private readonly RunningCommand process;

    /// <param name="folder">A folder for temporary files.</param>
    public RealServer(ServerKind kind, string folder)
    {
        Kind = kind;
        var command = kind switch
        {
            ServerKind.Nginx => new Command("nginx", "-p", folder, "-c", WriteNginxConfiguration(folder)),
            ServerKind.Node => new Command("node", "node.js", "http1", $"{port}"),
            ServerKind.NodeH2c => new Command("node", "node.js", "h2c", $"{port}"),
            ServerKind.Gunicorn => new Command(
                "gunicorn", $"--bind={Endpoint}", "--threads=256", "--keep-alive=600", "--timeout=0",
                "--log-level=critical", "python:application"),
            _ => new Command("python3", "python.py", $"{port}"),
        };
        process = (command with { WorkingDirectory = Applications }).Start();
    }

    public ServerKind Kind { get; }

    public string Endpoint => $"127.0.0.1:{port}";

    public ValueTask DisposeAsync() => process.DisposeAsync();

    public Task WaitUntilListeningAsync(CancellationToken cancellation) => Eventually.WaitUntilAsync(
        $"{Kind} listens", TimeSpan.FromMinutes(2),
        async token =>
        {
            using var client = new TcpClient();
            var error = await Record.ExceptionAsync(
                () => client.ConnectAsync(IPAddress.Loopback, port, token).AsTask());
            return error is null ? null : $"{error.Message}\n{process.Error}";
        },
        error => error is null, cancellation);

    /// <summary>Returns the requests that the server has reported since the last call.</summary>
    public IEnumerable<ParsedRequest> TakeRequests()
    {
        if (process.HasExited)
            Assert.Fail($"{Kind} has exited.\n{process.Error}");
        return process.TakeOutputLines().Select(Parse);
    }

    private static ParsedRequest Parse(string line)
    {
        using var document = JsonDocument.Parse(line);
        var fields = document.RootElement;
        return new ParsedRequest(
            fields[0].GetInt32(), fields[1].GetString()!, fields[2].GetString()!, fields[3].GetBoolean());
    }

    private string WriteNginxConfiguration(string folder)
    {
        var path = Path.Combine(folder, "nginx.conf");
        var configuration = File.ReadAllText(Path.Combine(Applications, "nginx.conf"))
            .Replace("@PORT@", port.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)
            .Replace("@FOLDER@", folder, StringComparison.Ordinal);
        File.WriteAllText(path, configuration);
        return path;
    }
}
