namespace Clarion.Primitives;

/// <summary>
/// A point in time on the monotonic clock, relative to an arbitrary process-wide origin. The clock never runs backward
/// and is unrelated to wall-clock time, so instants can be compared and subtracted but must not be displayed.
/// </summary>
/// <param name="Nanoseconds">The number of nanoseconds since the origin of this process's clock.</param>
public readonly record struct Instant(long Nanoseconds) : IComparable<Instant>
{
    public static readonly Instant Zero = new(0);

    /// <summary>Returns the current instant according to <paramref name="clock"/>.</summary>
    public static Instant Now(TimeProvider clock) =>
        new Instant((long)(clock.GetTimestamp() * (1e9 / clock.TimestampFrequency)));

    public static Instant operator +(Instant instant, TimeSpan duration) =>
        new Instant(instant.Nanoseconds + ToNanoseconds(duration));

    public static Instant operator -(Instant instant, TimeSpan duration) =>
        new Instant(instant.Nanoseconds - ToNanoseconds(duration));

    public static TimeSpan operator -(Instant later, Instant earlier) =>
        TimeSpan.FromTicks((later.Nanoseconds - earlier.Nanoseconds) / TimeSpan.NanosecondsPerTick);

    public static bool operator <(Instant left, Instant right) => left.Nanoseconds < right.Nanoseconds;

    public static bool operator >(Instant left, Instant right) => left.Nanoseconds > right.Nanoseconds;

    public static bool operator <=(Instant left, Instant right) => left.Nanoseconds <= right.Nanoseconds;

    public static bool operator >=(Instant left, Instant right) => left.Nanoseconds >= right.Nanoseconds;

    /// <summary>
    /// Returns the earlier of two optional deadlines. Null means no deadline, so the result is null only if both are
    /// null.
    /// </summary>
    public static Instant? Earliest(Instant? left, Instant? right)
    {
        if (left is { } first && right is { } second)
            return first <= second ? first : second;
        return left ?? right;
    }

    public int CompareTo(Instant other) => Nanoseconds.CompareTo(other.Nanoseconds);

    private static long ToNanoseconds(TimeSpan duration) => duration.Ticks * TimeSpan.NanosecondsPerTick;
}
