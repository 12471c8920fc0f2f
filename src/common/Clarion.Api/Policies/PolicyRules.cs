using Clarion.Api.Schema;

namespace Clarion.Api.Policies;

/// <summary>The CEL validation expressions and messages that several fields of a TrafficPolicy share.</summary>
internal static class PolicyRules
{
    public const string Cidr = "isCIDR(self)";

    public const string CidrMessage = "must be a CIDR such as 10.0.0.0/8";

    public const string Duration = "self" + CelPatterns.IsDuration;

    public const string DurationMessage = CelPatterns.DurationMessage;

    /// <summary>Accepts a token (RFC 9110, section 5.6.2). The hexadecimal escapes are the two quote marks.</summary>
    public const string HeaderName = @"self.matches('^[-A-Za-z0-9!#$%&*+.^_|~\\x27\\x60]+$')";

    public const string HeaderNameMessage = "must be an HTTP header name";

    public const string Path = "self.startsWith('/')";

    public const string PathMessage = "must start with /";

    public const string UrlOrPath = "self.matches('^(/|https?://)')";

    public const string UrlOrPathMessage = "must start with /, http:// or https://";

    public const string HttpsUrl = "self.startsWith('https://')";

    public const string HttpsUrlMessage = "must start with https://";

    public const string Size = "self.matches('^[0-9]{1,9}(k|M|G|Ki|Mi|Gi)?$')";

    public const string SizeMessage = "must be a size such as 500k or 10Mi";

    public const string LimitKey = "has(self.header) == (has(self.key) && self.key == 'Header')";

    public const string LimitKeyMessage = "header must be set if and only if key is Header";
}
