using System.Collections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;
using Microsoft.Net.Http.Headers;
using Pair = System.Collections.Generic.KeyValuePair<string, Microsoft.Extensions.Primitives.StringValues>;

namespace Clarion.Proxy.Protocols.Http;

/// <summary>
/// The headers of one request as rules, filters and backends see them. There is at most one entry for each canonical
/// name, so reading, setting or removing a header affects every spelling of its name.
/// </summary>
/// <param name="capacity">The expected number of headers.</param>
internal sealed class RequestHeaders(int capacity) : IHeaderDictionary
{
    private RequestHeader[] entries = new RequestHeader[capacity];

    /// <summary>The hash of each entry's name. A vectorized search is cheaper than building a hash table.</summary>
    private int[] hashes = new int[capacity];

    /// <summary>The headers in order. The result is valid until the next change.</summary>
    public ReadOnlySpan<RequestHeader> Entries => entries.AsSpan(0, Count);

    public int Count { get; private set; }

    public bool IsReadOnly => false;

    public ICollection<string> Keys => Array.ConvertAll(entries[..Count], entry => entry.Name.Text);

    public ICollection<StringValues> Values => Array.ConvertAll(entries[..Count], entry => entry.Values);

    public StringValues Host { get => this[HeaderName.Host]; set => this[HeaderName.Host] = value; }

    public long? ContentLength
    {
        get => HeaderUtilities.TryParseNonNegativeInt64(this[HeaderNames.ContentLength].ToString(), out var length)
            ? length
            : null;
        set => this[HeaderNames.ContentLength] =
            value is { } length ? HeaderUtilities.FormatNonNegativeInt64(length) : null;
    }

    public StringValues this[string key] { get => this[HeaderName.Get(key)]; set => this[HeaderName.Get(key)] = value; }

    /// <summary>The values of a header, or no values if it is missing. Setting them also sets the spelling.</summary>
    public StringValues this[HeaderName name]
    {
        get => IndexOf(name) is >= 0 and var index ? entries[index].Values : default;
        set
        {
            if (value.Count == 0)
                Remove(name);
            else if (IndexOf(name) is >= 0 and var index)
                entries[index] = new RequestHeader(name, value);
            else
                AddNew(new RequestHeader(name, value));
        }
    }

    /// <summary>Adds a header without a search. The caller must know that no spelling of it is present.</summary>
    public void AddNew(in RequestHeader header)
    {
        if (Count == entries.Length)
        {
            Array.Resize(ref entries, (2 * Count) + 1);
            Array.Resize(ref hashes, entries.Length);
        }

        entries[Count] = header;
        hashes[Count] = header.Name.Hash;
        Count++;
    }

    public RequestHeaders Clone()
    {
        var copy = new RequestHeaders(Count);
        foreach (var header in Entries)
            copy.AddNew(header);
        return copy;
    }

    /// <summary>Gives a header the punctuation of the given name, if the request has that header.</summary>
    public void Respell(string text)
    {
        var name = HeaderName.Get(text);
        var index = IndexOf(name);
        if (index >= 0 && name is { IsAcceptedFromClients: true, IsHandledByProxy: false }
            && !text.Equals(entries[index].Name.Text, StringComparison.OrdinalIgnoreCase))
            entries[index] = new RequestHeader(name, entries[index].Values);
    }

    public void Add(string key, StringValues value)
    {
        if (ContainsKey(key))
            throw new ArgumentException($"The request already has the header {key}.", nameof(key));
        this[key] = value;
    }

    public void Add(Pair item) => Add(item.Key, item.Value);

    public bool TryGetValue(string key, out StringValues value)
    {
        value = this[key];
        return value.Count > 0;
    }

    public bool ContainsKey(string key) => TryGetValue(key, out _);

    public bool Contains(Pair item) => TryGetValue(item.Key, out var values) && values == item.Value;

    public bool Remove(string key) => Remove(HeaderName.Get(key));

    public bool Remove(Pair item) => Contains(item) && Remove(item.Key);

    public void Clear() => Count = 0;

    public void CopyTo(Pair[] array, int arrayIndex)
    {
        foreach (var pair in this)
            array[arrayIndex++] = pair;
    }

    public IEnumerator<Pair> GetEnumerator() =>
        entries.Take(Count).Select(entry => new Pair(entry.Name.Text, entry.Values)).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Moves the last entry into the gap. The order of different headers has no meaning (RFC 9110).</summary>
    private bool Remove(HeaderName name)
    {
        var index = IndexOf(name);
        if (index < 0)
            return false;
        Count--;
        entries[index] = entries[Count];
        hashes[index] = hashes[Count];
        return true;
    }

    private int IndexOf(HeaderName name)
    {
        var index = hashes.AsSpan(0, Count).IndexOf(name.Hash);
        while (index >= 0 && !entries[index].Name.IsSameHeader(name))
            index = Array.IndexOf(hashes, name.Hash, index + 1, Count - index - 1);
        return index;
    }
}

/// <summary>An entry of <see cref="RequestHeaders"/>.</summary>
/// <param name="Line">The header as an HTTP/1.1 line, or null unless <see cref="HeaderName.Prepare"/> made it.</param>
internal readonly record struct RequestHeader(HeaderName Name, StringValues Values, byte[]? Line = null);
