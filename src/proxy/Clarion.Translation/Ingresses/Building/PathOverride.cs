using Clarion.Api.Meta;

namespace Clarion.Translation.Ingresses.Building;

/// <summary>States that a protected path gets requests which nginx sends to an open path.</summary>
/// <param name="Host">The name of the host in messages. The paths have the same format.</param>
public sealed record PathOverride(string Host, string Path, ObjectKey OpenIngress, string OpenPath);
