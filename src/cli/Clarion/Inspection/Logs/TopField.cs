namespace Clarion.Inspection.Logs;

/// <summary>A property by which requests can be counted.</summary>
/// <param name="Name">The value of <c>--top</c>.</param>
internal sealed record TopField(string Name, Func<LoggedRequest, string?> GetValue)
{
    public static TopField Client { get; } = new("client", request => request.Client);

    public static IReadOnlyList<TopField> All { get; } =
    [
        Client,
        new TopField("user", request => request.User),
        new TopField("path", request => request.Path),
        new TopField("agent", request => request.UserAgent),
        new TopField("status", request => request.Status is { } status ? $"{status}" : null),
        new TopField("backend", request => request.Backend),
        new TopField("host", request => request.Hostname),
    ];
}
