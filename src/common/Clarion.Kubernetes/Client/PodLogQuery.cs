namespace Clarion.Kubernetes.Client;

/// <summary>Selects a part of a container's log (core/v1 PodLogOptions).</summary>
/// <param name="Container">The name of the container, or null if the pod has only one.</param>
public sealed record PodLogQuery(string? Container)
{
    /// <summary>Whether to read the log of the container that ran before the last restart.</summary>
    public bool IsPrevious { get; init; }

    /// <summary>Whether the response stays open for new lines until the container stops.</summary>
    public bool Follows { get; init; }

    /// <summary>The time of the first line, which is rounded down to a second.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>The number of lines to read from the end of the log.</summary>
    public int? TailLines { get; init; }

    /// <summary>The size after which the response ends, even within a line.</summary>
    public int? LimitBytes { get; init; }
}
