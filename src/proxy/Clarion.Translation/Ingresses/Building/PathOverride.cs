using Clarion.Api.Meta;

namespace Clarion.Translation.Ingresses.Building;

/// <summary>A case in which a path's access controls apply to requests that nginx sends to another path.</summary>
/// <param name="Host">The name of the host in messages. The paths have the same format.</param>
/// <param name="Precedes">Whether the protected path also serves those requests.</param>
public sealed record PathOverride(string Host, string Path, ObjectKey OtherIngress, string OtherPath, bool Precedes);
