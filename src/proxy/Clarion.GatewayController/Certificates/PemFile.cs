using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using Clarion.Translation.Inputs;

namespace Clarion.GatewayController.Certificates;

/// <summary>
/// Splits PEM text (RFC 7468) into blocks. The parser of .NET does not fit, because it silently skips a block that is
/// damaged, or that directly follows a byte order mark or another block.
/// </summary>
internal sealed partial class PemFile
{
    private readonly string name;
    private readonly string text;

    /// <param name="name">The name of the file in messages.</param>
    public PemFile(string name, string text)
    {
        this.name = name;
        this.text = text;
        for (var match = Parts.Match(text); match.Success && Damage is null; match = match.NextMatch())
        {
            if (match.Groups["comment"].Success)
                continue;
            var encoded = match.Groups["data"];
            var data = new byte[encoded.Length];
            if (encoded.Success && Convert.TryFromBase64Chars(encoded.ValueSpan, data, out var length))
                Blocks.Add(new PemBlock(match.Groups["label"].Value, data[..length], match.Index));
            else
                Damage = DescribeDamage("PEM block", match.Index);
        }
    }

    /// <summary>The blocks that precede any damage.</summary>
    public List<PemBlock> Blocks { get; } = [];

    /// <summary>The problem of the first damaged block, or null.</summary>
    public PemProblem? Damage { get; }

    /// <summary>
    /// Matches a comment line, a complete block, or else what remains of a block: a boundary, or the first line of a
    /// certificate's data.
    /// </summary>
    [GeneratedRegex(
        """
        (?<comment> ^[ \t\uFEFF]* \# [^\r\n]* )
        | (?<= ^ | [\s\uFEFF] | ----- )
          -----BEGIN[ ] (?<label> [A-Z0-9. ]{1,40} ) ----- (?<data> [^-]* ) -----END[ ] \k<label> -----
        | -----(BEGIN|END) | \b (BEGIN|END)[ ] [A-Z0-9 ]{0,20} (CERTIFICATE|KEY) | ^ MII [A-Za-z0-9+/]{61}
        """,
        RegexOptions.Multiline | RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex Parts { get; }

    /// <summary>Loads all certificates. The caller disposes of them, also after a problem.</summary>
    /// <returns>Null if the file has at least one certificate and none was lost.</returns>
    public PemProblem? LoadCertificates(List<X509Certificate2> certificates)
    {
        if (Damage is not null)
            return Damage;
        foreach (var block in Blocks)
        {
            if (block.Label is "PKCS7" or "CMS" or "TRUSTED CERTIFICATE")
            {
                return new PemProblem(
                    $"{name} has a block of type {block.Label} in line {GetLine(block.Offset)}",
                    "Convert it with 'openssl pkcs7 -print_certs' or 'openssl x509'.");
            }

            try
            {
                if (block.Label is "CERTIFICATE" or "X509 CERTIFICATE")
                    certificates.Add(X509CertificateLoader.LoadCertificate(block.Data));
            }
            catch (CryptographicException)
            {
                return DescribeDamage("certificate", block.Offset);
            }
        }

        return certificates.Count == 0 ? DescribeAbsence("certificate") : null;
    }

    /// <summary>Describes what the file contains instead of the expected block.</summary>
    public PemProblem DescribeAbsence(string expected)
    {
        var fix = $"Store the {expected} in PEM format in {name}.";
        if (Blocks.Count > 0)
            return new PemProblem($"{name} has no {expected}, only {Blocks[0].Label}", fix);
        if (string.IsNullOrWhiteSpace(text))
            return new PemProblem($"{name} is empty or missing", fix);
        if (text.Contains('\0', StringComparison.Ordinal))
        {
            return new PemProblem(
                $"{name} is binary or UTF-16", "Convert DER or PKCS #12 to PEM with openssl, and save text as UTF-8.");
        }

        return Base64.IsValid(text) && Convert.FromBase64String(text).AsSpan().IndexOf("-----BEGIN"u8) >= 0
            ? new PemProblem($"{name} is base64-encoded twice", "Decode the value once. Only data takes base64.")
            : new PemProblem($"{name} has no PEM block", fix);
    }

    private PemProblem DescribeDamage(string part, int offset) => new(
        $"{name} has a damaged {part} in line {GetLine(offset)}",
        "Copy the block again from the original file, with its BEGIN and END lines and its line breaks.");

    private int GetLine(int offset) => text.AsSpan(0, offset).Count('\n') + 1;
}

/// <summary>A decoded block of a <see cref="PemFile"/>.</summary>
/// <param name="Offset">The position of the block in the text.</param>
internal sealed record PemBlock(string Label, byte[] Data, int Offset)
{
    public bool IsPrivateKey => Label.EndsWith("PRIVATE KEY", StringComparison.Ordinal);
}
