using System.Text.Json;
using System.Threading.RateLimiting;
using Clarion.Api.Core;
using Clarion.Checks.Probes;
using Clarion.Hosting.Http;
using Clarion.Linux.Links;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Clarion.Speaker.Probing;

/// <summary>
/// Serves the probe requests of <c>clarion check</c>. The server authenticates the caller. This class limits the rate,
/// applies the <see cref="ProbePolicy"/> and runs the probe. It is thread-safe.
/// </summary>
/// <param name="getServices">Returns the Services that Clarion manages.</param>
/// <param name="getPeerAddresses">Returns the addresses of the BGPPeers.</param>
/// <param name="getNodeAddresses">Returns the addresses of all Nodes.</param>
/// <param name="getLinks">Returns the node's interfaces, or null if they are not known yet.</param>
internal sealed class ProbeEndpoint(
    Func<IEnumerable<Service>> getServices,
    Func<IEnumerable<IpAddress>> getPeerAddresses,
    Func<IEnumerable<IpAddress>> getNodeAddresses,
    Func<LinkSnapshot?> getLinks,
    TimeProvider time,
    ILogger logger) : IDisposable
{
    /// <summary>The sustained number of SYNs per second, not counting retransmissions.</summary>
    public const int MaxSynsPerSecond = 512;

    /// <summary>The minimum cost of a request in SYNs. It limits the rate to 32 requests per second.</summary>
    private const int MinRequestCost = 16;

    /// <summary>
    /// The maximum number of probes that run at the same time. It leaves half of the server's connections for the
    /// status queries.
    /// </summary>
    private const int MaxConcurrentProbes = 8;

    private readonly ProbeSender sender = new(time, logger);
    private readonly ConcurrencyLimiter concurrency =
        new(new ConcurrencyLimiterOptions { PermitLimit = MaxConcurrentProbes });

    // The bucket is replenished on each request, so that an idle speaker needs no timer.
    private readonly TokenBucketRateLimiter rate = new(new TokenBucketRateLimiterOptions
    {
        TokenLimit = MaxSynsPerSecond,
        TokensPerPeriod = MaxSynsPerSecond / 8,
        ReplenishmentPeriod = TimeSpan.FromSeconds(1) / 8,
        AutoReplenishment = false,
    });

    /// <summary>Responds with a <see cref="ProbeResponse"/>, or with status 400 or 429 and a line of text.</summary>
    public async Task HandleAsync(HttpContext context)
    {
        if (ProbeRequest.Parse(name => context.Request.Query[name].ToString()) is not { } request)
        {
            await RejectAsync(context, StatusCodes.Status400BadRequest, "invalid probe parameters");
            return;
        }

        rate.TryReplenish();
        using var slot = concurrency.AttemptAcquire();
        var cost = Math.Max(MinRequestCost, (request as TcpProbeRequest)?.SynCount ?? 0);
        using var tokens = slot.IsAcquired ? rate.AttemptAcquire(cost) : null;
        if (tokens is not { IsAcquired: true })
        {
            await RejectAsync(context, StatusCodes.Status429TooManyRequests, "too many probes; retry in a second");
            return;
        }

        var response = await ConnectionLimit.WhileBusyAsync(context, () => ProbeAsync(request, context.RequestAborted));
        context.Response.ContentType = "application/json";
        await JsonSerializer.SerializeAsync(
            context.Response.Body, response, ProbeJson.Default.ProbeResponse, context.RequestAborted);
    }

    public void Dispose()
    {
        concurrency.Dispose();
        rate.Dispose();
    }

    private static Task RejectAsync(HttpContext context, int statusCode, string message)
    {
        context.Response.StatusCode = statusCode;
        return context.Response.WriteAsync(message + "\n", context.RequestAborted);
    }

    private async Task<ProbeResponse> ProbeAsync(ProbeRequest request, CancellationToken cancellationToken)
    {
        var addresses = KernelAddressTable.Read();
        var link = ProbeInterface.Read(request.Interface, getLinks(), addresses);
        var policy = new ProbePolicy(
            getServices(), addresses.Select(entry => entry.Address), getPeerAddresses().Concat(link?.Gateways ?? []),
            getNodeAddresses());
        if (policy.FindViolation(request) is { } violation)
            return ProbeResponse.FromError(violation);
        return link is null
            ? ProbeResponse.FromError($"the node has no Ethernet interface \"{request.Interface}\"")
            : await sender.SendAsync(request, link, cancellationToken);
    }
}
