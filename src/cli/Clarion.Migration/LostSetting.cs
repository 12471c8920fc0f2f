using Clarion.Model.Validation;

namespace Clarion.Migration;

/// <summary>The verdict on a setting that has no effect in Clarion. It is final once it is in a report.</summary>
/// <param name="Impact">The category under which the report lists the setting.</param>
public sealed record LostSetting(Diagnostic Diagnostic, LossImpact Impact = LossImpact.Setting)
{
    /// <summary>Whether the site would not respond. Accepting that leaves the site behind.</summary>
    public bool IsDown { get; init; }

    /// <summary>Whether the setting cannot keep any client from a site, although it was not checked.</summary>
    public bool CannotProtect { get; init; }

    /// <summary>The loss of another object with which this one is listed and reviewed, or null.</summary>
    public LossCause? Cause { get; init; }

    /// <param name="field">The path of the setting, or an empty string for the whole object.</param>
    /// <param name="detail">A sentence that states why the setting is lost.</param>
    /// <param name="fix">A sentence that states what to do instead.</param>
    internal static LostSetting Create(string field, string detail, string fix, LossImpact impact = LossImpact.Setting)
    {
        var reason = impact == LossImpact.Invalid ? ValidationReason.Malformed : ValidationReason.SettingIgnored;
        var effect = impact switch
        {
            LossImpact.Invalid => DiagnosticEffect.Rejected,
            LossImpact.StopsWorking => DiagnosticEffect.Down,
            LossImpact.NotChecked => DiagnosticEffect.NotChecked,
            _ => DiagnosticEffect.Ignored,
        };
        var diagnostic = new Diagnostic(ValidationReasons.Catalog[reason], detail);
        return new LostSetting(diagnostic with { Field = field, Fix = fix, Effect = effect }, impact);
    }

    /// <summary>Creates the verdict on a problem because of which a site would not respond.</summary>
    internal static LostSetting CreateOutage(Diagnostic problem) =>
        new(problem, LossImpact.StopsWorking) { IsDown = true };
}

/// <summary>Refers to the loss that causes an outage of another object.</summary>
/// <param name="Input">The object that has the loss.</param>
/// <param name="Id">The ID with which the user marks the loss as reviewed.</param>
public sealed record LossCause(InputObject Input, string Id);

/// <summary>The consequence of losing a setting, from the least to the most severe.</summary>
public enum LossImpact
{
    /// <summary>The setting only tunes the other product, and clients notice no difference.</summary>
    Tuning,

    /// <summary>A feature is missing or behaves differently.</summary>
    Setting,

    /// <summary>The setting was not read or not understood, so it could be an access control or a fixed IP.</summary>
    NotChecked,

    /// <summary>Requests or connections that succeed with the old proxy would fail.</summary>
    StopsWorking,

    /// <summary>The setting is invalid, or its converted form would be rejected.</summary>
    Invalid,

    /// <summary>A Service would lose the IP that it has or requests.</summary>
    FixedIP,

    /// <summary>A Service would keep its IP, but no node would announce it with a protocol that it uses.</summary>
    Announcement,

    /// <summary>A restriction on clients would no longer be enforced.</summary>
    AccessControl,
}
