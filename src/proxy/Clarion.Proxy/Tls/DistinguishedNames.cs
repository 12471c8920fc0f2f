using System.Formats.Asn1;
using System.Globalization;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Clarion.Proxy.Tls;

/// <summary>
/// Formats distinguished names as OpenSSL and nginx do (RFC 4514). The result is printable ASCII, so it is safe in a
/// header. The format of .NET has other separators, attribute names and quotes.
/// </summary>
internal static class DistinguishedNames
{
    private static readonly Dictionary<string, string> AttributeNames = new()
    {
        ["2.5.4.3"] = "CN",
        ["2.5.4.4"] = "SN",
        ["2.5.4.5"] = "serialNumber",
        ["2.5.4.6"] = "C",
        ["2.5.4.7"] = "L",
        ["2.5.4.8"] = "ST",
        ["2.5.4.9"] = "street",
        ["2.5.4.10"] = "O",
        ["2.5.4.11"] = "OU",
        ["2.5.4.12"] = "title",
        ["2.5.4.17"] = "postalCode",
        ["2.5.4.42"] = "GN",
        ["2.5.4.97"] = "organizationIdentifier",
        ["0.9.2342.19200300.100.1.1"] = "UID",
        ["0.9.2342.19200300.100.1.25"] = "DC",
        ["1.2.840.113549.1.9.1"] = "emailAddress",
    };

    /// <returns>The name, or <c>#</c> and its encoding in hexadecimal if it is malformed.</returns>
    public static string Format(X500DistinguishedName name)
    {
        try
        {
            var parts = new List<string>();
            var sequence = new AsnReader(name.RawData, AsnEncodingRules.DER).ReadSequence();
            while (sequence.HasData)
            {
                var attributes = new List<string>();
                var set = sequence.ReadSetOf(skipSortOrderValidation: true);
                while (set.HasData)
                    attributes.Add(FormatAttribute(set.ReadSequence()));
                parts.Add(string.Join('+', Enumerable.Reverse(attributes)));
            }

            return string.Join(',', Enumerable.Reverse(parts));
        }
        catch (AsnContentException)
        {
            return $"#{Convert.ToHexString(name.RawData)}";
        }
    }

    private static string FormatAttribute(AsnReader attribute)
    {
        var oid = attribute.ReadObjectIdentifier();
        var encoding = (UniversalTagNumber)attribute.PeekTag().TagValue switch
        {
            UniversalTagNumber.UTF8String => Encoding.UTF8,
            UniversalTagNumber.BMPString => Encoding.BigEndianUnicode,
            UniversalTagNumber.PrintableString or UniversalTagNumber.IA5String or UniversalTagNumber.T61String
                or UniversalTagNumber.NumericString => Encoding.Latin1,
            _ => null,
        };
        var type = AttributeNames.GetValueOrDefault(oid);
        return type is null || encoding is null
            ? $"{type ?? oid}=#{Convert.ToHexString(attribute.PeekEncodedValue().Span)}"
            : $"{type}={Escape(encoding.GetString(attribute.PeekContentBytes().Span))}";
    }

    /// <summary>Escapes an attribute value (RFC 4514, section 2.4).</summary>
    private static string Escape(string value)
    {
        var bytes = Encoding.UTF8.GetBytes(value);
        var text = new StringBuilder();
        for (var i = 0; i < bytes.Length; i++)
        {
            var character = (char)bytes[i];
            var isSpecialAtEdge = (i == 0 && character is ' ' or '#') || (i == bytes.Length - 1 && character == ' ');
            if (character is < ' ' or > '~')
                text.Append(CultureInfo.InvariantCulture, $"\\{bytes[i]:X2}");
            else if (isSpecialAtEdge || character is ',' or '+' or '"' or '\\' or '<' or '>' or ';')
                text.Append('\\').Append(character);
            else
                text.Append(character);
        }

        return text.ToString();
    }
}
