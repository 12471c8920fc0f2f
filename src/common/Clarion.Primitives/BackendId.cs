using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Json.Serialization;

namespace Clarion.Primitives;

/// <summary>
/// Identifies a backend of the proxies. The text is <c>NAMESPACE/SERVICE:PORT[/udp]</c> for a port of a Service, or
/// <c>dns:HOST:PORT[/tls]</c> for a server that a URL names. A variant with other TLS settings adds <c>(LABEL)</c>.
/// </summary>
[JsonConverter(typeof(BackendIdConverter))]
public sealed record BackendId
{
    private BackendId(string text) => Text = text;

    /// <summary>The identifier as it appears in snapshots, logs and metrics.</summary>
    public string Text { get; }

    /// <summary>The Service, or the default if the backend is not a port of a Service.</summary>
    public ObjectId Service => IsService ? new("Service", GetPart(0).ToString(), GetPart(1).ToString()) : default;

    /// <summary>The port of <see cref="Service"/>, or null if there is none.</summary>
    public int? ServicePort =>
        IsService && int.TryParse(GetPart(2), CultureInfo.InvariantCulture, out var port) ? port : null;

    /// <summary>The backend from which a variant was created. It has the same endpoints.</summary>
    public BackendId WithoutVariant => new(Text.Split(' ')[0]);

    private bool IsService => Text.AsSpan(GetPart(0).Length) is ['/', ..];

    [Obsolete("Only tests convert text implicitly. Call Parse.", DiagnosticId = "CLARION1")]
    [return: NotNullIfNotNull(nameof(text))]
    public static implicit operator BackendId?(string? text) => text is null ? null : Parse(text);

    /// <summary>Accepts every text. A text in an unknown format still identifies a backend, but has no parts.</summary>
    public static BackendId Parse(string text) => new(text);

    public static BackendId ForService(string ns, string name, int? port, bool isUdp = false) =>
        new($"{ns}/{name}:{port}{(isUdp ? "/udp" : "")}");

    /// <param name="host">A DNS name, or an IP address without brackets.</param>
    public static BackendId ForHost(string host, int port, bool usesTls) =>
        new($"dns:{host}:{port}{(usesTls ? "/tls" : "")}");

    /// <param name="label">The text that identifies the TLS settings.</param>
    public BackendId CreateVariant(string label) => new($"{Text} ({label})");

    public override string ToString() => Text;

    private ReadOnlySpan<char> GetPart(int index)
    {
        Span<Range> parts = stackalloc Range[index + 2];
        var count = Text.AsSpan().SplitAny(parts, "/: ");
        return index < count ? Text.AsSpan(parts[index]) : [];
    }
}

/// <summary>Serializes a <see cref="BackendId"/> as its text.</summary>
public sealed class BackendIdConverter() : TextIdConverter<BackendId>(BackendId.Parse);
