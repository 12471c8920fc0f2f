using Clarion.Api.Meta;

namespace Clarion.Api.Core;

/// <summary>core/v1 Event, the form of event that <c>kubectl describe</c> reads.</summary>
public sealed record Event() : ApiObject("v1", "Event")
{
    public required ObjectReference InvolvedObject { get; init; }

    /// <summary>The machine-readable reason code, in CamelCase.</summary>
    public required string Reason { get; init; }

    /// <summary>The human-readable message, by convention at most 1,024 bytes.</summary>
    public required string Message { get; init; }

    /// <summary>The event type: Normal or Warning.</summary>
    public required string Type { get; init; }

    public required EventSource Source { get; init; }

    public DateTimeOffset? FirstTimestamp { get; init; }

    public DateTimeOffset? LastTimestamp { get; init; }

    public int Count { get; init; } = 1;

    public string? ReportingComponent { get; init; }

    public string? ReportingInstance { get; init; }
}

/// <summary>core/v1 Event <c>source</c>.</summary>
public sealed record EventSource(string? Component = null, string? Host = null);

/// <summary>core/v1 ObjectReference.</summary>
public sealed record ObjectReference(
    string? ApiVersion = null,
    string Kind = "",
    string? Namespace = null,
    string Name = "",
    string? Uid = null,
    string? ResourceVersion = null)
{
    /// <summary>The part of the object that is meant, or null for the whole object.</summary>
    public string? FieldPath { get; init; }

    /// <summary>Creates a reference to an object of the given kind.</summary>
    public static ObjectReference Create<T>(ObjectKind<T> kind, T target)
        where T : IObject =>
        new ObjectReference(
            kind.ApiVersion, kind.Kind, target.Metadata.Namespace, target.Metadata.Name, target.Metadata.Uid,
            target.Metadata.ResourceVersion);
}
