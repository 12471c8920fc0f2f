using Clarion.EmbeddedApiServer;

namespace Clarion.Testing.Kubernetes;

/// <summary>
/// Runs the embedded API server in this process, with its keys in a temporary directory that is deleted on disposal.
/// </summary>
public sealed class LocalEmbeddedApiServer : TestServer
{
    private readonly EmbeddedApiServerHost server;
    private readonly string folder;

    private LocalEmbeddedApiServer(EmbeddedApiServerHost server, string folder)
    {
        this.server = server;
        this.folder = folder;
        CaFile = Path.Combine(folder, "authority.pem");
        File.WriteAllText(CaFile, server.CaCertificatePem);
    }

    /// <inheritdoc/>
    public override int Port => server.Address.Port;

    /// <inheritdoc/>
    public override string Token => server.AdminToken;

    /// <inheritdoc/>
    public override string CaFile { get; }

    /// <summary>Starts a server on a free port.</summary>
    public static async Task<LocalEmbeddedApiServer> StartAsync(CancellationToken cancellationToken)
    {
        var folder = ServerFolder.Create();
        return new LocalEmbeddedApiServer(
            await EmbeddedApiServerHost.StartAsync(new EmbeddedApiServerOptions(folder), cancellationToken), folder);
    }

    /// <inheritdoc/>
    public override Task CompactAsync(CancellationToken cancellationToken)
    {
        ThrowIfShared();
        server.Compact();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    protected override async ValueTask StopAsync()
    {
        await server.DisposeAsync();
        Directory.Delete(folder, recursive: true);
    }
}
