using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Nginx;

public enum AnnotationProblemKind
{
    /// <summary>The value is malformed.</summary>
    InvalidValue,

    /// <summary>Clarion does not know or does not support the annotation or its value.</summary>
    Unsupported,

    /// <summary>The annotation requires another annotation, or another annotation takes precedence.</summary>
    NoEffect,
}

/// <summary>An annotation of an Ingress that is not in effect.</summary>
/// <param name="Annotation">The complete name of the annotation.</param>
/// <param name="Value">The value or, for a snippet, its unsupported directives.</param>
/// <param name="Diagnostic">
/// The warning, as if the annotation were only ignored. Its fix mentions the acknowledgment where one is possible.
/// </param>
public sealed record AnnotationProblem(
    AnnotationProblemKind Kind, string Annotation, string Value, Diagnostic Diagnostic)
{
    /// <param name="detail">One or two sentences that name the annotation and, if it is the cause, the value.</param>
    public AnnotationProblem(AnnotationProblemKind kind, string annotation, string value, string detail, string fix)
        : this(kind, annotation, value, RoutingReason.SettingIgnored.ToDiagnostic(detail, fix).AtAnnotation(annotation))
    {
    }

    /// <summary>Whether ignoring the annotation could give more clients access.</summary>
    public bool CouldRestrictAccess { get; init; }

    /// <summary>Whether the Ingress acknowledges the problem. An invalid value is never acknowledged.</summary>
    public bool IsAcknowledged { get; init; }

    /// <summary>Whether the problem concerns only some locations of a snippet, which reject their requests.</summary>
    public bool IsConfined { get; init; }

    /// <summary>Whether the Ingress must reject all requests because of this problem.</summary>
    public bool FailsClosed => CouldRestrictAccess && !IsAcknowledged && !IsConfined;
}
