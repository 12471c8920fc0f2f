namespace Clarion.Routing.Snapshots;

/// <summary>The access controls that can be defaults. The values are part of the wire format.</summary>
[Flags]
public enum OverridableControls
{
    None = 0,

    /// <summary>The allowed source ranges. The denied ranges always apply.</summary>
    AllowList = 1,

    BodySize = 2,

    /// <summary>All logins. Only the request for a token of <see cref="SolverRules"/> skips them.</summary>
    Logins = 4,

    All = AllowList | BodySize | Logins,
}
