using Clarion.Bgp.Routes;
using Clarion.Bgp.Session;
using Clarion.Primitives;

namespace Clarion.Tests.Simulation.Bgp;

/// <summary>Simulates several speakers and routers in virtual time, with random route changes and failures.</summary>
public sealed class RouteTests
{
    private static readonly TimeSpan RestartTime = TimeSpan.FromSeconds(120);

    private const int SpeakerCount = 3;
    private const int RouterCount = 2;
    private const int EventCount = 12;

    /// <summary>The time allowed for convergence. It exceeds the hold time and the longest reconnect backoff.</summary>
    private const double ConvergenceSeconds = 150;

    [Fact]
    public void Routers_converge_to_the_desired_routes_after_random_failures()
    {
        for (var seed = 0; seed < 200; seed++)
        {
            var random = new Random(seed);
            var sessions = Enumerable.Range(0, SpeakerCount * RouterCount)
                .Select(number => CreateSession((uint)number, random.Next(2) == 0)).ToList();
            var desired = CreateRoutes(0);
            for (var step = 0; step < EventCount; step++)
            {
                var session = sessions[random.Next(sessions.Count)];
                switch (random.Next(5))
                {
                    case 0:
                        session.RestartSpeaker(random.NextDouble() * 5);
                        break;
                    case 1:
                        session.RestartRouter();
                        break;
                    case 2:
                        session.IsLinkDown = !session.IsLinkDown;
                        break;
                    default:
                        desired = CreateRoutes(random.Next(30));
                        sessions.ForEach(candidate => candidate.DesiredRoutes = desired);
                        break;
                }

                var seconds = random.NextDouble() * 20;
                sessions.ForEach(candidate => candidate.Run(seconds));
            }

            sessions.ForEach(candidate => candidate.IsLinkDown = false);
            sessions.ForEach(candidate => candidate.Run(ConvergenceSeconds));
            Assert.All(sessions, candidate => Assert.True(
                candidate.State == PeerState.Established && candidate.RouterTable.SetEquals(desired.Keys),
                $"seed {seed}: {candidate.State}, {candidate.RouterTable.Count} routes instead of {desired.Count}"));
        }
    }

    [Fact]
    public void Router_keeps_all_routes_during_a_graceful_restart_of_the_speaker()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            var random = new Random(seed);
            var session = CreateSession(1, hasGracefulRestart: true);
            session.DesiredRoutes = CreateRoutes(random.Next(1, 30));
            session.Run(20);
            session.RestartSpeaker(random.NextDouble() * 30);
            for (var step = 0; step < 100; step++)
            {
                Assert.True(session.RouterTable.SetEquals(session.DesiredRoutes.Keys), $"seed {seed}, step {step}");
                session.Run(0.5);
            }
        }
    }

    private static VirtualSession CreateSession(uint number, bool hasGracefulRestart) => new(
        new PeerSettings(new Asn(64500), 100 + number)
        {
            PeerAs = PeerAs.FromAsn(new Asn(64501)),
            HoldTime = TimeSpan.FromSeconds(9),
            GracefulRestartTime = hasGracefulRestart ? RestartTime : null,
        },
        new PeerSettings(new Asn(64501), 1)
        {
            PeerAs = PeerAs.FromAsn(new Asn(64500)), GracefulRestartTime = RestartTime, KeepsReceivedRoutes = true,
        });

    private static Dictionary<Prefix, RouteAttributes> CreateRoutes(int count) =>
        Enumerable.Range(0, count).ToDictionary(
        number => Prefix.Create(IpAddress.ParseOrThrow($"203.0.113.{number}"), 32),
        _ => new RouteAttributes(IpAddress.ParseOrThrow("10.0.0.2")) { AsPath = [new Asn(64500)] });
}
