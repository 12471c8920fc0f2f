using Clarion.Api.Reports;

namespace Clarion.Speaker.Bgp;

/// <summary>A problem that the speaker observes on a BGP session.</summary>
/// <param name="Detail">
/// A lowercase clause with the offending value, followed by a semicolon and the fix. It contains no counters, so it
/// changes only when the problem does.
/// </param>
/// <param name="Family">The address family of the affected routes, or null if the problem affects all routes.</param>
internal sealed record SessionProblem(BgpProblemKind Kind, string Detail, IpFamily? Family = null);
