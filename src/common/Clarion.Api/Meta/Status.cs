namespace Clarion.Api.Meta;

/// <summary>meta.k8s.io/v1 Status: the body of an API server error response.</summary>
/// <param name="Reason">The machine-readable reason, such as NotFound, Conflict, Forbidden, Invalid or Expired.</param>
public sealed record Status(
    string? Message = null, string? Reason = null, int? Code = null, StatusDetails? Details = null);

/// <summary>Details of a <see cref="Status"/>.</summary>
public sealed record StatusDetails(
    string? Name = null, string? Kind = null, IReadOnlyList<StatusCause>? Causes = null, int? RetryAfterSeconds = null);

/// <summary>
/// One cause of a <see cref="Status"/>. For the reason Invalid, it identifies a field and its validation error.
/// </summary>
public sealed record StatusCause(string? Reason = null, string? Message = null, string? Field = null);
