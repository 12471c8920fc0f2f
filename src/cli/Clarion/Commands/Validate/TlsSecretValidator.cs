using System.Buffers.Text;
using System.Text;
using Clarion.Api.Core;
using Clarion.GatewayController.Certificates;
using Clarion.Model.Validation;
using Clarion.Schemas;

namespace Clarion.Commands.Validate;

/// <summary>
/// Checks the TLS Secrets that contain PEM text. Other values are usually encrypted or placeholders. A placeholder can
/// also look like PEM, so a problem is only a warning.
/// </summary>
internal static class TlsSecretValidator
{
    /// <summary>The start of a PEM block, and that of a block that is encoded in Base64 once too often.</summary>
    private static readonly string[] PemMarkers = ["-----BEGIN", "LS0tLS1CRUdJ"];

    public static IEnumerable<ManifestDiagnostic> Validate(ManifestObject secret)
    {
        if (secret.Json.GetString("type") == Secret.Tls
            && FindPem(secret, "tls.crt") is { } chain && FindPem(secret, "tls.key") is { } key
            && CertificateReader.Parser.ParseKeyPair(chain, key).Problem is { } problem)
        {
            var field = secret.Json.GetObject("stringData") is null ? "data" : "stringData";
            yield return secret.CreateWarning(field, ValidationReason.OutOfRange, problem.Cause, problem.Fix);
        }
    }

    private static string? FindPem(ManifestObject secret, string key)
    {
        var text = secret.Json.GetObject("stringData").GetString(key);
        if (text is null && secret.Json.GetObject("data").GetString(key) is { } encoded && Base64.IsValid(encoded))
            text = Encoding.UTF8.GetString(Convert.FromBase64String(encoded));
        return PemMarkers.Any(marker => text?.Contains(marker, StringComparison.Ordinal) == true) ? text : null;
    }
}
