using Clarion.Proxy.Tls;
using Clarion.Routing.Collections;
using Clarion.Routing.Snapshots;

namespace Clarion.Proxy.Configuration;

/// <summary>
/// Caches parsed TLS certificates across snapshots, because parsing is expensive. Only the loop that receives snapshots
/// uses this class.
/// </summary>
internal sealed class CertificateCache
{
    /// <summary>The certificates by content, because many namespaces can have a copy of the same one.</summary>
    private readonly Dictionary<TlsCertificate, Entry> parsed = [];
    private readonly Dictionary<string, string> errors = new(StringComparer.Ordinal);
    private TrieDictionary<TlsCertificate> previous = new();
    private TrieDictionary<ServedCertificate> usable = new();

    /// <summary>Why each unusable certificate of the last snapshot cannot be loaded, by name.</summary>
    public IReadOnlyDictionary<string, string> Errors => errors;

    /// <summary>Returns the snapshot's usable certificates by name. It visits only those that have changed.</summary>
    public TrieDictionary<ServedCertificate> Update(RoutingSnapshot snapshot)
    {
        var current = TrieDictionary<TlsCertificate>.From(snapshot.Certificates);
        var names = current.FindChangedKeys(previous).ToList();
        usable = usable.Update(names.Select(name => (name, Acquire(name, current.Find(name)))));
        foreach (var certificate in names.Select(name => previous.Find(name)).OfType<TlsCertificate>())
        {
            if (--parsed[certificate].UserCount == 0)
                parsed.Remove(certificate);
        }

        previous = current;
        return usable;
    }

    /// <param name="certificate">The new version, or null if the snapshot no longer has the name.</param>
    private ServedCertificate? Acquire(string name, TlsCertificate? certificate)
    {
        errors.Remove(name);
        if (certificate is null)
            return null;
        if (!parsed.TryGetValue(certificate, out var entry))
        {
            entry = Parse(certificate);
            parsed.Add(certificate, entry);
        }

        entry.UserCount++;
        if (entry.Error is { } error)
            errors.Add(name, error);
        return entry.Certificate;
    }

    private static Entry Parse(TlsCertificate certificate)
    {
        try
        {
            return new Entry(new ServedCertificate(certificate), null);
        }
        catch (Exception exception)
        {
            // The controller has already validated the certificate, so this happens only if the proxy's OpenSSL does
            // not support it.
            return new Entry(null, exception.Message);
        }
    }

    private sealed record Entry(ServedCertificate? Certificate, string? Error)
    {
        public int UserCount { get; set; }
    }
}
