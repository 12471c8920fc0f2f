using System.Net;
using Clarion.Lab.Nodes;
using Clarion.Lab.Objects;
using Clarion.Lab.Pages;

namespace Clarion.Lab.Tour;

/// <summary>
/// Every node announces a Service to the router by BGP, and then one is cut off: how long do connections from behind
/// the router still go there? The Service and the router's daemon stay, for who wants to look.
/// </summary>
internal static class BgpStep
{
    public const string Service = "routed";

    private const int Connections = 100;

    private static readonly TimeSpan AnswerPatience = TimeSpan.FromMilliseconds(200);

    /// <summary>Routes come within seconds, also those of a node that was cut off.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>BFD begins with a packet a second (RFC 5880 section 6.8.3).</summary>
    private static readonly TimeSpan BfdBegin = TimeSpan.FromSeconds(3);

    /// <summary>FRR uses BFD, which detects a failure after 0.9 s.</summary>
    private static readonly TimeSpan FrrBar = TimeSpan.FromSeconds(2);

    /// <summary>The built-in router has no BFD, and the hold time is 3 s.</summary>
    private static readonly TimeSpan BuiltInRouterBar = TimeSpan.FromSeconds(5);

    public static async Task<StepResult> RunAsync(RunningLab lab, CancellationToken cancellationToken)
    {
        var usesFrr = await lab.StartBgpAsync();
        var bar = usesFrr ? FrrBar : BuiltInRouterBar;
        foreach (var (kind, json) in Manifests.Routed(Service))
            await lab.Cluster.Api.CreateOrThrowAsync(kind, json, cancellationToken);
        var address = (await lab.Services.AddressesAsync(Service, cancellationToken))[0];
        var server = new IPEndPoint(address.ToIPAddress(), 80);
        var nodes = lab.Cluster.Nodes;
        var (before, _) = await AwaitSpreadAsync(lab, server, nodes, cancellationToken);
        await Task.Delay(BfdBegin, lab.Time, cancellationToken);
        var (cut, begin) = (nodes[^1], Instant.Now(lab.Time));
        await cut.CutAsync();
        var (after, since) = await AwaitSpreadAsync(lab, server, nodes.SkipLast(1), cancellationToken);
        await cut.RestoreAsync();
        await TourSteps.UntilWholeAsync(lab, cancellationToken);
        var (again, _) = await AwaitSpreadAsync(lab, server, nodes, cancellationToken);
        return new(
            $"all new connections answered after {TourSteps.Millis(since - begin)}", TourSteps.Millis(bar),
            IsMet: true,
            $"{Connections} connections to {address} through "
                + $"{(usesFrr ? "FRR" : "a stand-in for FRR")}: {before}",
            $"{cut.Name} unplugged: {after}", $"{cut.Name} back in use: {again}")
        {
            IsSlow = since - begin > bar,
        };
    }

    /// <summary>Opens connections from behind the router until exactly these nodes answer, and answer all.</summary>
    /// <returns>How many went where, and when the first of them was opened.</returns>
    private static async Task<(string Spread, Instant Since)> AwaitSpreadAsync(
        RunningLab lab, IPEndPoint server, IEnumerable<LabNode> nodes, CancellationToken cancellationToken)
    {
        var wanted = nodes.Select(node => (string?)node.Name).ToHashSet();
        for (var limit = Instant.Now(lab.Time) + Patience; ;)
        {
            var begin = Instant.Now(lab.Time);
            var answers = await Task.WhenAll(Enumerable.Range(0, Connections).Select(_ =>
                PageReader.TryReadAsync(lab.Network.Far, server, "/", AnswerPatience, cancellationToken)));
            var spread = string.Join(", ",
                from node in answers
                group node by node ?? "nobody" into those
                orderby those.Key
                select $"{those.Count()} to {those.Key}");
            if (wanted.SetEquals(answers))
                return (spread, begin);
            if (begin > limit)
                throw new LabException($"connections to {server} do not go to {string.Join(", ", wanted)}: {spread}");
            await Task.Delay(AnswerPatience / 4, lab.Time, cancellationToken);
        }
    }
}
