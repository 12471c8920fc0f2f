namespace Clarion.Tests.Integration.Proxy.Comparison.Peers;

internal enum Framing
{
    None,
    Length,

    /// <summary>The body has no declared length. HTTP/1.1 sends it in chunks.</summary>
    Chunks,
    UntilClose,
}

/// <summary>The body of a request or a response. Every body is a prefix of the same random data.</summary>
internal sealed record Body(Framing Framing, int Length, string ContentType = "application/octet-stream")
{
    public const int MaxLength = 6_000_000;

    private static readonly byte[] Data = System.Security.Cryptography.RandomNumberGenerator.GetBytes(MaxLength);

    public static Body None { get; } = new(Framing.None, 0);

    public static Body Small { get; } = new(Framing.Length, 1_000);

    public ReadOnlyMemory<byte> Content => Data.AsMemory(0, Length);

    /// <summary>Returns whether the body has the given data at an offset.</summary>
    public bool HasAt(int offset, ReadOnlyMemory<byte> data) =>
        offset <= Length && Content.Span[offset..].StartsWith(data.Span);
}
