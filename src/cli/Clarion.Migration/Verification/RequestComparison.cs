namespace Clarion.Migration.Verification;

/// <summary>Collects the attempts for one request, and separates lasting differences from flaky ones.</summary>
public sealed class RequestComparison(SampleRequest request)
{
    /// <summary>The number of times that a request with a difference is sent to each proxy.</summary>
    public const int MaxAttempts = 3;

    private readonly List<(Observation Old, Observation New)> attempts = [];
    private readonly List<ResponseDifference> observed = [];

    public SampleRequest Request => request;

    public int AttemptCount => attempts.Count;

    public bool NeedsAttempt => attempts.Count == 0
        || (observed.Exists(difference => difference.Kind != DifferenceKind.Note) && attempts.Count < MaxAttempts);

    /// <summary>The differences that the repetitions have confirmed.</summary>
    public IEnumerable<ResponseDifference> Differences => GroupByCause().Where(IsConfirmed).Select(group => group[0]);

    /// <summary>The differences that occurred, but that the repetitions have not confirmed.</summary>
    public IEnumerable<ResponseDifference> UnconfirmedDifferences =>
        GroupByCause().Where(group => !IsConfirmed(group) && !IsRandom(group)).Select(group => group[0]);

    internal IEnumerable<Observation> Observations => attempts.SelectMany(pair => new[] { pair.Old, pair.New });

    public void AddAttempt(SampleResponse oldResponse, SampleResponse newResponse)
    {
        var old = new Observation(request, oldResponse);
        var clarion = new Observation(request, newResponse);
        attempts.Add((old, clarion));
        observed.AddRange(ResponseComparer.Compare(request, old, clarion));
    }

    private static bool VariesOnBothProxies(List<ResponseDifference> group) =>
        group.Any(item => item.OldValue != group[0].OldValue) && group.Any(item => item.NewValue != group[0].NewValue);

    private static bool IsRandom(List<ResponseDifference> group) => group[0].MayBeRandom && VariesOnBothProxies(group);

    private IEnumerable<List<ResponseDifference>> GroupByCause() =>
        observed.GroupBy(difference => difference.Cause, (_, group) => group.ToList());

    private bool IsConfirmed(List<ResponseDifference> group)
    {
        if (group.TrueForAll(difference => difference.Kind == DifferenceKind.Note))
            return true;
        if (VariesOnBothProxies(group))
            return false;

        // A flaky application does not explain why even one request got past an access control.
        var bypassesControl = group[0].Kind == DifferenceKind.Exposed && attempts.All(pair => pair.Old.IsDenied);
        return bypassesControl || group.Count == MaxAttempts;
    }
}
