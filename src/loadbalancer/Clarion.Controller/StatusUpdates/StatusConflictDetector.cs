using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Health.Addresses;

namespace Clarion.Controller.StatusUpdates;

/// <summary>
/// Detects another controller that overwrites the ingress addresses of one Service, and provides the StatusConflict
/// condition that names it.
/// </summary>
/// <param name="initial">The Service as first received. It may have the condition from a previous leader.</param>
internal sealed class StatusConflictDetector(Service initial)
{
    /// <summary>How long this controller's addresses must stay in the status before the conflict has ended.</summary>
    public static readonly TimeSpan QuietPeriod = TimeSpan.FromSeconds(20);

    /// <summary>The time within which a second overwrite shows that the first was not a single event.</summary>
    private static readonly TimeSpan RepeatWindow = TimeSpan.FromMinutes(5);

    /// <summary>The desired addresses as they were last seen in the status, or null after an overwrite.</summary>
    private IReadOnlyList<string>? confirmedIngress;
    private Instant? lastOverwriteAt;
    private string? message = DesiredServiceStatus.FindCondition(initial, ConditionTypes.StatusConflict)?.Message;

    /// <summary>Gets the time at which the conflict ends unless the status is overwritten again, or null.</summary>
    public Instant? EndsAt { get; private set; }

    /// <summary>Records addresses that this controller has written, even if the watch skips that version.</summary>
    public void OnWritten(IReadOnlyList<string>? ingress) => confirmedIngress = ingress;

    /// <summary>Compares the Service with the desired addresses, and returns the desired condition or null.</summary>
    /// <param name="desiredIngress">The desired addresses, or null if this controller does not write them.</param>
    public Condition? Update(Service service, IReadOnlyList<string>? desiredIngress, Instant now)
    {
        if (desiredIngress is null || desiredIngress.SequenceEqual(DesiredServiceStatus.GetIngressAddresses(service)))
        {
            confirmedIngress = desiredIngress;
            EndsAt ??= now + QuietPeriod;
            if (EndsAt <= now)
                message = null;
        }
        else if (confirmedIngress?.SequenceEqual(desiredIngress) == true)
        {
            OnOverwritten(service, now);
        }

        if (message is null)
        {
            EndsAt = null;
            return null;
        }

        return new Condition
        {
            Type = ConditionTypes.StatusConflict,
            Status = ConditionTypes.True,
            Reason = nameof(AddressHealthReason.StatusWriterConflict),
            Message = message,
        };
    }

    private void OnOverwritten(Service service, Instant now)
    {
        var isRepeated = now - lastOverwriteAt < RepeatWindow;
        if (isRepeated || StatusWriters.IsOtherController(service.Metadata.IngressManager))
            message = DiagnosticText.Format(StatusWriters.Describe(service, []));
        confirmedIngress = null;
        lastOverwriteAt = now;
        EndsAt = null;
    }
}
