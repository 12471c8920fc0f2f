using Clarion.Proxy.Exchanges;
using Clarion.Proxy.Protocols.Http;
using Clarion.Routing.Paths;

namespace Clarion.Proxy.Filters.Access;

/// <summary>
/// Recognizes HTTP-01 challenges, which arrive in cleartext before there is a certificate (RFC 8555, section 8.3).
/// </summary>
internal static class AcmeChallenges
{
    private const string Directory = "/.well-known/acme-challenge";

    /// <summary>
    /// Returns whether a request has the path of a challenge. The forwarded path must be plain, so that no backend
    /// can resolve it to another directory, and no rewrite may have left the directory.
    /// </summary>
    public static bool IsChallenge(Exchange exchange)
    {
        var path = RequestTarget.GetPath(exchange.Routing.ForwardedTarget);
        return path.StartsWith($"{Directory}/", StringComparison.Ordinal) && PathSteps.IsPlain(path)
            && exchange.Routing.UpstreamTarget.StartsWith($"{Directory}/", StringComparison.Ordinal);
    }

    /// <summary>
    /// Returns whether a request is a challenge whose rule is dedicated to challenges. A broader rule leads to the
    /// application, which may respond to any path.
    /// </summary>
    public static bool IsRoutedToSolver(Exchange exchange) =>
        IsChallenge(exchange) && exchange.Rule?.ServesOnlyAcmeChallenges() == true;
}
