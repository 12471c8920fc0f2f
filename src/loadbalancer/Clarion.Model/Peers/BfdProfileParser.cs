using Clarion.Api.MetalLb;
using Clarion.Model.Validation;

namespace Clarion.Model.Peers;

/// <summary>Validates a <c>metallb.io/v1beta1</c> BFDProfile and converts it to <see cref="BfdParameters"/>.</summary>
internal static class BfdProfileParser
{
    private const int MinIntervalMilliseconds = 10;
    private const int MaxIntervalMilliseconds = 60_000;

    /// <summary>
    /// The shortest interval that a speaker can sustain on a busy node. The limit also applies to the receive interval
    /// that is requested from the router.
    /// </summary>
    private const int SustainableIntervalMilliseconds = 50;
    private static readonly TimeSpan DefaultEchoInterval = TimeSpan.FromMilliseconds(50);

    public static Parsed<BfdParameters> Parse(BfdProfile profile)
    {
        var errors = DiagnosticCollector.Create("BFDProfile", profile.Metadata);
        var spec = profile.Spec;
        void CheckRange(int? value, int min, int max, string field)
        {
            if (value < min || value > max)
            {
                errors.Add(
                    $"spec.{field}", ValidationReason.OutOfRange, $"{value} is out of range", $"Use {min} to {max}.");
            }
        }

        CheckRange(spec.ReceiveInterval, MinIntervalMilliseconds, MaxIntervalMilliseconds, "receiveInterval");
        CheckRange(spec.TransmitInterval, MinIntervalMilliseconds, MaxIntervalMilliseconds, "transmitInterval");
        void WarnIfTooShort(int? value, string field)
        {
            if (value < SustainableIntervalMilliseconds)
                errors.AddWarning($"spec.{field}", ValidationReason.SettingIgnored,
                    $"{value} ms is too short for a busy node to sustain, so sessions use "
                        + $"{SustainableIntervalMilliseconds} ms");
        }

        WarnIfTooShort(spec.ReceiveInterval, "receiveInterval");
        WarnIfTooShort(spec.TransmitInterval, "transmitInterval");
        CheckRange(spec.EchoInterval, MinIntervalMilliseconds, MaxIntervalMilliseconds, "echoInterval");
        CheckRange(spec.DetectMultiplier, 2, byte.MaxValue, "detectMultiplier");
        CheckRange(spec.MinimumTtl, 1, 254, "minimumTtl");
        if (spec is { EchoInterval: { } echoInterval, EchoMode: not true })
        {
            errors.AddWarning("spec.echoInterval", ValidationReason.SettingIgnored,
                $"{echoInterval} ms has no effect without echo mode", "Set echoMode: true or remove echoInterval.");
        }

        errors.WarnAboutUnknownAnnotations(profile.Metadata);
        var defaults = new BfdParameters();
        if (errors.Count > 0)
            return errors.ToResult(defaults);

        return errors.ToResult(new BfdParameters
        {
            ReceiveInterval = ReadInterval(spec.ReceiveInterval, SustainableIntervalMilliseconds)
                ?? defaults.ReceiveInterval,
            TransmitInterval = ReadInterval(spec.TransmitInterval, SustainableIntervalMilliseconds)
                ?? defaults.TransmitInterval,
            DetectMultiplier = (byte?)spec.DetectMultiplier ?? defaults.DetectMultiplier,
            IsPassive = spec.PassiveMode ?? false,
            EchoInterval = spec.EchoMode == true ? ReadInterval(spec.EchoInterval) ?? DefaultEchoInterval : default,
            MinimumTtl = (byte?)spec.MinimumTtl ?? defaults.MinimumTtl,
        });
    }

    private static TimeSpan? ReadInterval(int? milliseconds, int minMilliseconds = 0) =>
        milliseconds is { } value ? TimeSpan.FromMilliseconds(Math.Max(value, minMilliseconds)) : null;
}
