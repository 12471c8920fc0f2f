using System.Text.Json.Nodes;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Model.Legacy.Migration;

namespace Clarion.Migration;

/// <summary>The result of migrating one input object. A source adds to the report while it reads the object.</summary>
public sealed class ObjectReport(InputObject input)
{
    private string? content;

    public InputObject Input => input;

    /// <summary>The objects that replace the input object, in the order to apply them.</summary>
    public List<MigratedObject> Output { get; } = [];

    /// <summary>The Helm values that the object needs, by path, such as <c>ingress.enabled</c>.</summary>
    public Dictionary<string, JsonNode> HelmValues { get; } = new(StringComparer.Ordinal);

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
        LosesAccessControl || Lost.Exists(loss => loss is { Impact: LossImpact.NotChecked, CannotProtect: false });

    public void Add(LostSetting loss) => Lost.Add(loss);

    /// <summary>Returns the ID with which the user marks a loss of this object as reviewed.</summary>
    public string GetId(LostSetting loss) => loss switch
    {
        { Cause: { } cause } => cause.Id,
        { IsDown: true } => ReviewIds.CreateForOutage(input),
        _ => ReviewIds.Create(content ??= ReviewIds.GetContent(input), loss.Diagnostic),
    };

    /// <summary>Moves the losses that have one of the given IDs to <see cref="Reviewed"/>.</summary>
    public void ApplyReviews(IReadOnlySet<string> ids)
    {
        if (ids.Count == 0)
            return;
        var accepted = Lost.FindAll(loss => ids.Contains(GetId(loss)));
        Lost.RemoveAll(accepted.Contains);

        // The outages that another site causes are listed last.
        Reviewed.AddRange(accepted.OrderBy(loss => loss is { IsDown: true, Cause: not null }));
    }

    /// <summary>Reports the object as not checked, unless it already may lose an access control.</summary>
    internal void MarkUnchecked(string detail, string fix)
    {
        if (!MayLoseAccessControl)
            Lose("", detail, fix, LossImpact.NotChecked);
    }

    /// <inheritdoc cref="LostSetting.Create"/>
    internal void Lose(string field, string detail, string fix, LossImpact impact = LossImpact.Setting) =>
        Add(LostSetting.Create(field, detail, fix, impact));

    /// <summary>Reports a setting that was not checked, but that is no reason to withhold a class.</summary>
    internal void LoseUnprotective(string field, string detail, string fix) =>
        Add(LostSetting.Create(field, detail, fix, LossImpact.NotChecked) with { CannotProtect = true });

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
/// <param name="Services">The Services that still select the old proxy. A proxy on host ports has none.</param>
public sealed record Cutover(
    string ClassName, ObjectKey OwnService, IReadOnlyList<ObjectKey> Services, bool HasLoadBalancerIP);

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
