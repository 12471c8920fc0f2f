using System.Security.Cryptography;
using System.Text;
using Clarion.Api.Networking;

namespace Clarion.Translation.Inputs;

/// <summary>Identifies a host of an IngressClass.</summary>
/// <param name="Host">A lowercase hostname or wildcard, or an empty string for the rules without a host.</param>
public readonly record struct HostKey(string ClassName, string Host)
{
    private const int MaxReadableLength = 40;

    /// <summary>The hash is long enough that a tenant cannot find another host with the same record name.</summary>
    private const int HashBytes = 12;

    /// <summary>Returns the key of a record, or null if the record does not have the name for its host.</summary>
    public static HostKey? FromRecord(HostOwnership? record)
    {
        if (record is null)
            return null;
        var key = new HostKey(record.Spec.IngressClassName, record.Spec.Host);
        return key.GetRecordName() == record.Metadata.Name ? key : null;
    }

    /// <summary>Returns the name of the HostOwnership. It is fixed, so a host cannot have two owners.</summary>
    public string GetRecordName()
    {
        var readable = Host.Take(MaxReadableLength).Select(letter => char.IsAsciiLetterOrDigit(letter) ? letter : '-');
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{ClassName}/{Host}"));
        return $"{string.Concat(readable)}-{Convert.ToHexStringLower(hash, 0, HashBytes)}".TrimStart('-');
    }

    /// <summary>Returns the wildcard that matches a hostname, or null for a single label or a wildcard.</summary>
    public HostKey? FindWildcard() =>
        GetWildcard(Host) is var wildcard && wildcard != Host ? new HostKey(ClassName, wildcard) : null;

    /// <summary>Replaces the first label with an asterisk. A host without a dot is returned unchanged.</summary>
    internal static string GetWildcard(string host) =>
        host.IndexOf('.', StringComparison.Ordinal) is > 0 and var dot ? $"*{host[dot..]}" : host;
}
