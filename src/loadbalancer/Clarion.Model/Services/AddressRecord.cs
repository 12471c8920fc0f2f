using Clarion.Api.Vocabulary;
using Clarion.Model.Pools;

namespace Clarion.Model.Services;

/// <summary>
/// The addresses that a Service had last, as stored in the annotation <see cref="Annotations.AddressRecord"/>. Anyone
/// who can edit the Service can forge the record, so it is only a preference. The default value is an empty record.
/// </summary>
/// <param name="Pool">The pool that the addresses came from, or null if it is unknown.</param>
public readonly record struct AddressRecord(IpAddress? IPv4, IpAddress? IPv6, PoolName? Pool)
{
    /// <summary>Limits the addresses that are read from one field. The controller writes at most four.</summary>
    private const int MaxAddressesPerField = 4;

    /// <summary>The pool is the last field, because a name from the legacy ConfigMap can contain spaces.</summary>
    private const string PoolField = " pool=";

    /// <summary>Gets the addresses that were withdrawn from the Service because another host uses them.</summary>
    public ImmutableArray<IpAddress> Conflicts
    {
        get => field.IsDefault ? [] : field;
        init => field = value.IsEmpty ? default : value;
    }

    public bool HasAddresses => IPv4 is not null || IPv6 is not null;

    /// <summary>
    /// Parses the annotation. Returns an empty record if the text is null or names another Service, as in a copied
    /// manifest. Unknown fields and invalid addresses are skipped.
    /// </summary>
    public static AddressRecord Parse(string? text, ServiceName service)
    {
        if (text?.Split(PoolField, 2) is not { } parts)
            return default;
        var fields = parts[0].Split(' ');
        if (fields[0] != $"service={service}")
            return default;

        var record = new AddressRecord(null, null, parts is [_, { Length: > 0 } pool] ? new PoolName(pool) : null)
        {
            Conflicts = ReadAddresses(fields, "conflicts="),
        };
        foreach (var address in ReadAddresses(fields, "ips="))
            record = record.With(address);
        return record;
    }

    /// <summary>Returns the value of the annotation, or null if there is nothing to record.</summary>
    public string? Format(ServiceName service)
    {
        if (!HasAddresses && Conflicts.IsEmpty)
            return null;
        var addresses = HasAddresses ? $" ips={string.Join(',', new[] { IPv4, IPv6 }.OfType<IpAddress>())}" : "";
        var conflicts = Conflicts.IsEmpty ? "" : $" conflicts={string.Join(',', Conflicts)}";
        var pool = Pool is { Value.Length: > 0 } name ? PoolField + name : "";
        return $"service={service}{addresses}{conflicts}{pool}";
    }

    /// <summary>Returns the recorded address of an IP family, or null if there is none.</summary>
    public IpAddress? Find(IpFamily family) => family == IpFamily.IPv4 ? IPv4 : IPv6;

    public bool Contains(IpAddress address) => Find(address.Family) == address;

    /// <summary>Returns a copy in which the address replaces the recorded address of the same IP family.</summary>
    public AddressRecord With(IpAddress address) =>
        address.Family == IpFamily.IPv4 ? this with { IPv4 = address } : this with { IPv6 = address };

    public AddressRecord Without(IpAddress address)
    {
        if (IPv4 == address)
            return this with { IPv4 = null };
        return IPv6 == address ? this with { IPv6 = null } : this;
    }

    private static ImmutableArray<IpAddress> ReadAddresses(string[] fields, string prefix) =>
        Array.Find(fields, field => field.StartsWith(prefix, StringComparison.Ordinal)) is { } match
            ? IpAddress.ParseDistinct(match[prefix.Length..].Split(',').Take(MaxAddressesPerField))
            : [];
}
