using System.Text.Json.Nodes;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Model.Legacy.Migration;
using Clarion.Model.Validation;

namespace Clarion.Migration;

/// <summary>The result of migrating one input object. A source adds to the report while it reads the object.</summary>
public sealed class ObjectReport(InputObject input)
{
    private string? content;

    public InputObject Input => input;

    /// <summary>The objects that replace the input object, in the order to apply them.</summary>
    public List<MigratedObject> Output { get; } = [];

    /// <summary>The Helm values that the object needs, by path, such as <c>ingress.enabled</c>.</summary>
    public Dictionary<string, bool> HelmValues { get; } = new(StringComparer.Ordinal);

    /// <summary>The settings that have no effect after the output is applied.</summary>
    public List<LostSetting> Lost { get; } = [];

    /// <summary>Complete sentences about differences in behavior and manual steps.</summary>
    public List<string> Notes { get; } = [];

    /// <summary>The losses that the user has accepted, and that are no longer in <see cref="Lost"/>.</summary>
    public List<LostSetting> Reviewed { get; } = [];

    /// <summary>The move of the traffic to the IngressClass that replaces the object, or null.</summary>
    public Cutover? Cutover { get; internal set; }

    /// <summary>Whether output was omitted because the input already contains the same objects.</summary>
    public bool IsAlreadyConverted { get; internal set; }

    public MigrationOutcome Outcome
    {
        get
        {
            if (Output.Count > 0 || IsAlreadyConverted)
                return MigrationOutcome.Converted;
            return Lost.Concat(Reviewed).Max(setting => (LossImpact?)setting.Impact) switch
            {
                null or LossImpact.Tuning => MigrationOutcome.Unchanged,
                LossImpact.NotChecked => MigrationOutcome.NotChecked,
                _ => MigrationOutcome.Unsupported,
            };
        }
    }

    public bool LosesAccessControl => Lost.Exists(setting => setting.Impact == LossImpact.AccessControl);

    /// <summary>The Services that the object needs and that do not exist yet.</summary>
    public List<Service> NewServices { get; } = [];

    /// <summary>Whether the object is the Service of an old proxy, and an IngressClass serves through it.</summary>
    public bool IsKeptService { get; internal set; }

    /// <summary>Whether the object is the Service of a proxy that Clarion replaces.</summary>
    public bool IsProxyService { get; internal set; }

    /// <summary>Whether the object is a policy that may protect all sites of a proxy.</summary>
    internal bool AppliesToProxy { get; set; }

    internal bool MayLoseAccessControl =>
        Lost.Exists(setting => setting.Impact is LossImpact.AccessControl or LossImpact.NotChecked);

    /// <summary>Moves the losses that have one of the given IDs to <see cref="Reviewed"/>.</summary>
    public void ApplyReviews(IReadOnlySet<string> ids)
    {
        Reviewed.AddRange(Lost.Where(setting => ids.Contains(setting.Id)));
        Lost.RemoveAll(setting => ids.Contains(setting.Id));
    }

    /// <summary>Reports the object as not checked, unless it already may lose an access control.</summary>
    internal void MarkUnchecked(string detail, string fix)
    {
        if (!MayLoseAccessControl)
            Lose("", detail, fix, LossImpact.NotChecked);
    }

    /// <param name="field">The path of the setting, or an empty string for the whole object.</param>
    /// <param name="detail">A sentence that states why the setting is lost.</param>
    /// <param name="fix">A sentence that states what to do instead.</param>
    internal void Lose(string field, string detail, string fix, LossImpact impact = LossImpact.Setting)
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
        Lose(diagnostic with { Field = field, Fix = fix, Effect = effect }, impact);
    }

    /// <summary>Records a loss. The impact determines the severity of the diagnostic.</summary>
    public void Lose(Diagnostic diagnostic, LossImpact impact = LossImpact.Setting)
    {
        var severity = impact <= LossImpact.NotChecked ? DiagnosticSeverity.Warning : DiagnosticSeverity.Error;
        var subject = new ObjectId(input.Kind, input.Namespace, input.Name);
        content ??= ReviewIds.GetContent(input);
        var id = ReviewIds.Create(content, diagnostic);
        Lost.Add(new LostSetting(diagnostic with { Subject = subject, Severity = severity }, impact, id));
    }

    /// <summary>Turns the differences that explain an outage into entries that stop working.</summary>
    /// <param name="isDown">Whether the site would not respond, so that an ordinary review cannot clear it.</param>
    /// <returns>Whether there is such a difference.</returns>
    internal bool Promote(Func<Diagnostic, bool> explains, bool isDown)
    {
        var causes = Lost.FindAll(
            loss => loss.Impact is LossImpact.Setting or LossImpact.StopsWorking && explains(loss.Diagnostic));
        foreach (var loss in causes)
        {
            Lost[Lost.IndexOf(loss)] = new LostSetting(
                loss.Diagnostic with { Severity = DiagnosticSeverity.Error }, LossImpact.StopsWorking,
                isDown ? ReviewIds.LeaveBehindPrefix + input.Title : loss.Id);
        }

        return causes.Count > 0;
    }

    /// <summary>Marks a loss as an effect of another object's loss, with which it is listed and reviewed.</summary>
    internal void Fold(LostSetting effect, ObjectReport origin, LostSetting cause) =>
        Lost[Lost.IndexOf(effect)] = effect with { Id = cause.Id, Cause = origin.Input };

    /// <summary>Reports each field that is set and that the caller does not handle.</summary>
    internal void LoseOtherFields(JsonObject? value, string path, params IReadOnlyList<string> handled)
    {
        foreach (var (name, child) in value ?? [])
        {
            if (!handled.Contains(name) && child is not (null or JsonObject { Count: 0 } or JsonArray { Count: 0 }))
                Lose($"{path}.{name}", $"Clarion has no equivalent of \"{name}\".", "Check that you do not need it.");
        }
    }
}

/// <summary>The objects that take part in the cutover to an IngressClass.</summary>
/// <param name="OwnService">The Service on which the class can be verified first.</param>
/// <param name="Services">The Services that still select the old proxy.</param>
public sealed record Cutover(
    string ClassName, ObjectKey OwnService, IReadOnlyList<ObjectKey> Services, bool HasLoadBalancerIP);

/// <summary>A setting that has no effect in Clarion, with the category under which the report lists it.</summary>
/// <param name="Id">The ID with which the user marks the loss as reviewed.</param>
public sealed record LostSetting(Diagnostic Diagnostic, LossImpact Impact, string Id)
{
    /// <summary>The other object whose loss with the same <see cref="Id"/> causes this one, or null.</summary>
    public InputObject? Cause { get; init; }

    /// <summary>Whether the site would not respond. Accepting that leaves the site behind.</summary>
    public bool IsDown => Id.StartsWith(ReviewIds.LeaveBehindPrefix, StringComparison.Ordinal);
}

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

public enum MigrationOutcome
{
    /// <summary>The object needs no change.</summary>
    Unchanged,

    /// <summary>The output replaces the object, except for its lost settings.</summary>
    Converted,

    /// <summary>The object has settings without effect, and there is no output for it.</summary>
    Unsupported,

    /// <summary>No serious loss is known, but a setting that applies to the object was not checked.</summary>
    NotChecked,
}
