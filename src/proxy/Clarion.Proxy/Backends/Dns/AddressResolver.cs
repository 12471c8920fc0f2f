using System.Net;
using Clarion.Api.Vocabulary;
using Clarion.Proxy.Telemetry;
using DnsClient;

namespace Clarion.Proxy.Backends.Dns;

/// <summary>
/// Resolves names to addresses with their TTL, which the system resolver does not reveal. Names are absolute: the
/// search list is that of the proxy's namespace, so it would be wrong for a tenant. This class is thread-safe.
/// </summary>
internal sealed class AddressResolver(DnsSettings settings, TimeProvider time)
{
    /// <summary>The limit on further queries for a CNAME chain that the server has not followed to its end.</summary>
    private const int MaxCnameQueries = 8;

    private readonly LookupClient? client = settings.NameServers.Count == 0 ? null : CreateClient(settings);

    public DnsSettings Settings => settings;

    /// <summary>Returns the addresses of the preferred IP family or, if there are none, of the other family.</summary>
    /// <param name="host">A name without a trailing dot, or an IP address.</param>
    public async Task<DnsResult> ResolveAsync(string host)
    {
        if (IPAddress.TryParse(host, out var literal))
            return new DnsResult([literal], TimeSpan.MaxValue);
        if (client is null)
            return DnsResult.CreateError(host, "/etc/resolv.conf lists no name server");
        var needsClusterDomain = host.EndsWith(".svc", StringComparison.Ordinal) && settings.ClusterDomain is not null;
        var name = needsClusterDomain ? $"{host}.{settings.ClusterDomain}" : host;
        QueryType[] types = settings.PrefersIPv6 ? [QueryType.AAAA, QueryType.A] : [QueryType.A, QueryType.AAAA];
        using var timeoutSource = new CancellationTokenSource(settings.ResolutionTimeout, time);
        try
        {
            foreach (var type in types)
            {
                if (await QueryAsync(client, name, type, timeoutSource.Token) is { } result)
                    return result;
            }

            return DnsResult.CreateNotFound($"DNS name {name} has no A or AAAA record.");
        }
        catch (Exception) when (timeoutSource.IsCancellationRequested)
        {
            return DnsResult.CreateError(
                name, $"no response arrived within {settings.ResolutionTimeout.TotalSeconds}s");
        }
        catch (DnsResponseException exception) when (exception.Code == DnsClient.DnsResponseCode.ConnectionTimeout)
        {
            // The library's message has the random ID of the query, so each failure would count as a new problem.
            return DnsResult.CreateError(name, "no response arrived from the name servers");
        }
        catch (Exception exception)
        {
            // The owner of the name controls the response, and the library throws many types for a malformed one.
            return DnsResult.CreateError(name, exception.Message);
        }
    }

    private static LookupClient CreateClient(DnsSettings settings) =>
        new LookupClient(new LookupClientOptions(settings.NameServers.ToArray())
        {
            AutoResolveNameServers = false,
            UseRandomNameServer = false,
            UseCache = false,
            UseTcpFallback = true,
            ThrowDnsErrors = false,
            ContinueOnEmptyResponse = false,
            Timeout = settings.QueryTimeout,
            Retries = 1,
        });

    /// <returns>The result, or null if the name exists but has no record of the type.</returns>
    private static async Task<DnsResult?> QueryAsync(
        LookupClient client, string name, QueryType type, CancellationToken cancellationToken)
    {
        var ttlSeconds = int.MaxValue;
        var current = $"{name}.";
        for (var queries = 0; queries <= MaxCnameQueries; queries++)
        {
            var response = await client.QueryAsync(current, type, QueryClass.IN, cancellationToken);
            if (response.Header.ResponseCode == DnsHeaderResponseCode.NotExistentDomain)
                return DnsResult.CreateNotFound($"DNS name {name} does not exist (NXDOMAIN).");
            if (response.HasError)
                return DnsResult.CreateError(name, $"{response.NameServer} responded with \"{response.ErrorMessage}\"");
            foreach (var record in response.Answers)
                ttlSeconds = Math.Min(ttlSeconds, record.InitialTimeToLive);
            IPAddress[] addresses =
                [.. response.Answers.OfType<DnsClient.Protocol.AddressRecord>().Select(record => record.Address)];
            if (addresses.Length > 0)
                return new DnsResult(addresses, TimeSpan.FromSeconds(ttlSeconds));
            if (response.Answers.OfType<DnsClient.Protocol.CNameRecord>().LastOrDefault() is not { } alias)
                return null;
            current = alias.CanonicalName.Original;
        }

        return DnsResult.CreateError(name, "its CNAME chain is too long or has a loop");
    }
}

/// <summary>The result of resolving a name.</summary>
/// <param name="Ttl">The lowest TTL of the address and CNAME records.</param>
/// <param name="Failure">The reason why there are no addresses, or null if there are some.</param>
internal sealed record DnsResult(IReadOnlyList<IPAddress> Addresses, TimeSpan Ttl, Failure? Failure = null)
{
    /// <summary>Whether the DNS servers gave no usable response, so that the name may still have addresses.</summary>
    public bool IsOutage => Failure?.Cause == FailureCause.DnsError;

    public static DnsResult CreateNotFound(string detail) =>
        new DnsResult([], TimeSpan.Zero, new Failure(FailureCause.DnsNameNotFound, detail));

    public static DnsResult CreateError(string name, string error) => new DnsResult(
        [], TimeSpan.Zero, new Failure(FailureCause.DnsError, $"Cannot resolve {name}: {error.TrimEnd('.')}."));
}
