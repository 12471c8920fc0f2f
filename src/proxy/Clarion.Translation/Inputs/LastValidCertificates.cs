using Clarion.Api.Meta;
using Clarion.Routing.Snapshots;

namespace Clarion.Translation.Inputs;

/// <summary>
/// Remembers the last valid chain and key of each TLS Secret that a translation has read, so that a bad edit does not
/// take a site down. An instance is owned by one loop.
/// </summary>
public sealed class LastValidCertificates
{
    private readonly Dictionary<ObjectKey, (string? Uid, TlsCertificate Certificate)> entries = [];

    /// <summary>Records a valid Secret, or adds the last valid certificate to an invalid one.</summary>
    /// <param name="uid">The Secret's UID. A recreated Secret has another one, and inherits nothing.</param>
    internal TlsSecret Update(ObjectKey key, string? uid, TlsSecret parsed)
    {
        if (parsed.Certificate is { } certificate)
            entries[key] = (uid, certificate);
        else if (entries.TryGetValue(key, out var last) && last.Uid == uid)
            return parsed with { Certificate = last.Certificate };
        else
            entries.Remove(key);
        return parsed;
    }

    /// <summary>Returns the size of a Secret's last valid chain and key in bytes, or 0 if there are none.</summary>
    internal int GetSize(ObjectKey key) =>
        entries.TryGetValue(key, out var last) ? last.Certificate.Chain.Length + last.Certificate.Key.Length : 0;

    internal void Remove(ObjectKey key) => entries.Remove(key);

    internal void RemoveAll(Func<ObjectKey, bool> isObsolete)
    {
        foreach (var key in entries.Keys.Where(isObsolete).ToList())
            entries.Remove(key);
    }
}
