namespace Clarion.Api.Schema;

/// <summary>CEL validation expressions and messages that several fields share.</summary>
internal static class CelPatterns
{
    /// <summary>Accepts an empty string or an IPv4 or IPv6 address.</summary>
    public const string AddressOrEmpty = "self == '' || isIP(self)";

    /// <summary>A suffix for a string expression that tests whether it is a non-negative Go duration.</summary>
    public const string IsDuration = ".matches('^(([0-9]+[.]?[0-9]*|[.][0-9]+)(ns|us|µs|ms|s|m|h))+$|^0$')";

    /// <summary>Accepts a BGP hold time (RFC 4271, section 4.2): 0, or at least 3 seconds.</summary>
    public const string HoldTime = "self" + IsDuration
        + " && (duration(self).getSeconds() == 0 || duration(self).getSeconds() >= 3)";

    public const string HoldTimeMessage = "must be 0s or a duration of at least 3s, such as 90s";

    public const string DurationMessage = "must be a duration such as 30s";

    /// <summary>A rule for a peer spec that requires the keepalive time to be at most the hold time.</summary>
    public const string KeepaliveWithinHold = "!has(self.holdTime) || !has(self.keepaliveTime)"
        + " || !self.holdTime" + IsDuration + " || !self.keepaliveTime" + IsDuration
        + " || duration(self.keepaliveTime) <= duration(self.holdTime)";

    public const string KeepaliveMessage = "keepaliveTime must not be longer than holdTime";

    public const string AddressMessage = "must be an IPv4 or IPv6 address";

    /// <summary>Rejects any change to a field once it is set.</summary>
    public const string Immutable = "self == oldSelf";

    public const string ImmutableMessage = "cannot be changed once set";
}
