using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>The values of <c>underscores_in_headers</c> and <c>ignore_invalid_headers</c>, or null if unset.</summary>
internal readonly record struct HeaderNameDirectives(bool? AllowsUnderscores, bool? IgnoresInvalid)
{
    /// <returns>The changed values, or null for another directive or an invalid value.</returns>
    public HeaderNameDirectives? Add(string[] words) => (words, words.LastOrDefault()?.ToUpperInvariant()) switch
    {
        (["underscores_in_headers", _], ("ON" or "OFF") and var flag) => this with { AllowsUnderscores = flag == "ON" },
        (["ignore_invalid_headers", _], ("ON" or "OFF") and var flag) => this with { IgnoresInvalid = flag == "ON" },
        _ => null,
    };

    /// <summary>Returns the names that the host accepts, or null if its class accepts the same ones.</summary>
    public AcceptedHeaderNames? Override(bool classAllowsUnderscores)
    {
        var inherited = classAllowsUnderscores ? AcceptedHeaderNames.AnyPunctuation : AcceptedHeaderNames.Hyphens;
        var names = (AllowsUnderscores ?? classAllowsUnderscores, IgnoresInvalid ?? !classAllowsUnderscores) switch
        {
            _ when IgnoresInvalid == false => AcceptedHeaderNames.AnyPunctuation,
            (false, _) => AcceptedHeaderNames.Hyphens,
            (true, true) => AcceptedHeaderNames.Underscores,
            (true, false) => AcceptedHeaderNames.AnyPunctuation,
        };
        return names == inherited ? null : names;
    }
}
