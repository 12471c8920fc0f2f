namespace Clarion.Tests.Integration.Proxy.Fuzzing.Framing;

/// <summary>The part of a response that a client has received so far.</summary>
internal sealed record FuzzResponse
{
    /// <summary>The final status code, or 0 if none has arrived.</summary>
    public int Status { get; set; }

    /// <summary>The target that the server responded to, or null for an error page of the proxy or a server.</summary>
    public string? Target { get; set; }

    /// <summary>The body, or the data after an accepted upgrade.</summary>
    public string Body { get; set; } = "";

    public bool HasContinue { get; set; }

    public bool IsComplete { get; set; }
}
