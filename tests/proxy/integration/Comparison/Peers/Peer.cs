namespace Clarion.Tests.Integration.Proxy.Comparison.Peers;

/// <summary>The client's or the server's side of one request and its response.</summary>
internal abstract class Peer(Wire wire)
{
    public Wire Wire => wire;

    /// <param name="header">A further header as <c>name: value</c>, or null.</param>
    /// <param name="halfway">Runs when half of the headers' bytes have been sent.</param>
    public abstract Task SendRequestHeadersAsync(
        string method, string path, Body body, string? header = null, Func<Task>? halfway = null);

    /// <param name="halfway">Runs when half of the headers' bytes have been sent.</param>
    public abstract Task SendResponseHeadersAsync(int status, Body body, Func<Task>? halfway = null);

    public abstract Task SendDataAsync(ReadOnlyMemory<byte> data);

    public abstract Task EndBodyAsync();

    /// <returns>The final status code.</returns>
    public abstract Task<int> ReadResponseHeadersAsync();

    /// <returns>The next part of the body, which is empty at its regular end.</returns>
    /// <exception cref="IOException">The body is visibly truncated.</exception>
    public abstract Task<ReadOnlyMemory<byte>> ReadDataAsync();

    /// <summary>Discards data until the other side aborts the request or closes the connection.</summary>
    public abstract Task WaitForAbortAsync();
}
