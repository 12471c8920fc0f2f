using System.Buffers;
using System.Net;

namespace Clarion.Schemas;

/// <summary>
/// Validates string formats such as names and addresses, with the same error messages as Kubernetes apimachinery. A CEL
/// rule refers to a format by name, for example <c>format.dns1123Label()</c>. Some formats are not in the Kubernetes
/// CEL library and exist only for validating built-in types.
/// </summary>
public static class StringFormats
{
    private const string DnsLabelError =
        "a lowercase RFC 1123 label must consist of lower case alphanumeric characters "
        + "or '-', and must start and end with an alphanumeric character (e.g. 'my-name',  or '123-abc', regex used "
        + "for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?')";

    private const string DnsSubdomainError = "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric "
        + "characters, '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex "
        + "used for validation is '[a-z0-9]([-a-z0-9]*[a-z0-9])?(\\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*')";

    private const string QualifiedNameError =
        "must consist of alphanumeric characters, '-', '_' or '.', and must start and "
        + "end with an alphanumeric character (e.g. 'MyName',  or 'my.name',  or '123-abc', regex used for validation "
        + "is '([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]')";

    private const string LabelValueError = "a valid label must be an empty string or consist of alphanumeric "
        + "characters, '-', '_' or '.', and must start and end with an alphanumeric character (e.g. 'MyValue',  or "
        + "'my_value',  or '12345', regex used for validation is '(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?')";

    private const string ConfigKeyError = "a valid config key must consist of alphanumeric characters, '-', '_' or '.' "
        + "(e.g. 'key.name',  or 'KEY_NAME',  or 'key-name', regex used for validation is '[-._a-zA-Z0-9]+')";

    private const string IpAddressError = "must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)";
    private const string CidrError = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";

    private static readonly SearchValues<char> PortNameCharacters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789-");

    private static readonly SearchValues<char> NameCharacters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.");

    private static readonly Dictionary<string, Func<string, IEnumerable<string>>> Validators = new(
        StringComparer.Ordinal)
    {
        ["dns1123Label"] = ValidateDnsLabel,
        ["dns1123Subdomain"] = ValidateDnsSubdomain,
        ["qualifiedName"] = ValidateQualifiedName,
        ["labelValue"] = ValidateLabelValue,
        ["configKey"] = ValidateConfigKey,
        ["portName"] = ValidatePortName,
        ["pathSegment"] = ValidatePathSegment,
        ["ip"] = ValidateIpAddress,
        ["cidr"] = ValidateCidr,
    };

    public static IReadOnlyCollection<string> Names => Validators.Keys;

    /// <summary>
    /// Returns the validation errors for a string, or an empty sequence if the string has the format.
    /// </summary>
    /// <param name="format">One of <see cref="Names"/>.</param>
    public static IEnumerable<string> Validate(string format, string text) => Validators[format](text);

    private static IEnumerable<string> ValidateDnsLabel(string name)
    {
        if (name.Length > DnsName.MaxLabelLength)
            yield return $"must be no more than {DnsName.MaxLabelLength} characters";
        if (!DnsName.HasLabelSyntax(name))
            yield return DnsLabelError;
    }

    private static IEnumerable<string> ValidateDnsSubdomain(string name)
    {
        if (name.Length > DnsName.MaxLength)
            yield return $"must be no more than {DnsName.MaxLength} characters";
        if (!name.Split('.').All(DnsName.HasLabelSyntax))
            yield return DnsSubdomainError;
    }

    /// <summary>Validates a name that is used as a URL path segment.</summary>
    private static IEnumerable<string> ValidatePathSegment(string name)
    {
        if (name is "." or "..")
            yield return $"may not be '{name}'";
        foreach (var character in "/%".Where(character => name.Contains(character)))
            yield return $"may not contain '{character}'";
    }

    /// <summary>
    /// Validates a label or annotation key: an optional DNS subdomain prefix and a name of at most 63 bytes.
    /// </summary>
    private static IEnumerable<string> ValidateQualifiedName(string name)
    {
        var parts = name.Split('/');
        if (parts.Length > 2)
            return ["a valid label key " + QualifiedNameError + " with an optional DNS subdomain prefix and '/' (e.g. "
                + "'example.com/MyName')"];
        var nameErrors = ValidateNamePart(parts[^1]);
        if (parts.Length == 1)
            return nameErrors;
        if (parts[0].Length == 0)
            return nameErrors.Prepend("prefix part must be non-empty");
        return ValidateDnsSubdomain(parts[0]).Select(error => $"prefix part {error}").Concat(nameErrors);
    }

    private static IEnumerable<string> ValidateNamePart(string name)
    {
        if (name.Length == 0)
            yield return "name part must be non-empty";
        else if (name.Length > 63)
            yield return "name part must be no more than 63 bytes";
        if (!IsName(name))
            yield return "name part " + QualifiedNameError;
    }

    private static IEnumerable<string> ValidateLabelValue(string value)
    {
        if (value.Length > 63)
            yield return "must be no more than 63 bytes";
        if (value.Length > 0 && !IsName(value))
            yield return LabelValueError;
    }

    /// <summary>Validates a data key of a ConfigMap or Secret.</summary>
    private static IEnumerable<string> ValidateConfigKey(string key)
    {
        if (key.Length > 253)
            yield return "must be no more than 253 characters";
        if (key.Length == 0 || key.AsSpan().ContainsAnyExcept(NameCharacters))
            yield return ConfigKeyError;
        else if (key is "." or "..")
            yield return $"must not be '{key}'";
        else if (key.StartsWith("..", StringComparison.Ordinal))
            yield return "must not start with '..'";
    }

    /// <summary>Validates a port name (RFC 6335, section 5.1).</summary>
    private static IEnumerable<string> ValidatePortName(string name)
    {
        if (name.Length > 15)
            yield return "must be no more than 15 characters";
        if (name.AsSpan().ContainsAnyExcept(PortNameCharacters))
            yield return "must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)";
        else if (!name.Any(char.IsAsciiLetter))
            yield return "must contain at least one letter (a-z)";
        else if (name.Contains("--", StringComparison.Ordinal))
            yield return "must not contain consecutive hyphens";
        else if (name[0] == '-' || name[^1] == '-')
            yield return "must not begin or end with a hyphen";
    }

    private static IEnumerable<string> ValidateIpAddress(string text)
    {
        if (IpAddress.TryParse(text, out _))
            yield break;
        if (!IPAddress.TryParse(text, out var address) || text.Count(c => c == '.') != 3)
            yield return IpAddressError;
        else if (address.IsIPv4MappedToIPv6)
            yield return "must not be an IPv4-mapped IPv6 address";
        else
            yield return "must not have leading 0s";
    }

    private static IEnumerable<string> ValidateCidr(string text)
    {
        if (!Prefix.TryParse(text.Trim(), out var prefix))
            yield return CidrError;
        else if (!text.Trim().StartsWith($"{prefix.Network}/", StringComparison.OrdinalIgnoreCase))
            yield return "must not have bits set beyond the prefix length";
    }

    private static bool IsName(string text) => text.Length > 0 && char.IsAsciiLetterOrDigit(text[0])
        && char.IsAsciiLetterOrDigit(text[^1]) && !text.AsSpan().ContainsAnyExcept(NameCharacters);
}
