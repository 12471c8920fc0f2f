using System.Globalization;
using System.Runtime.CompilerServices;
using Clarion.Proxy.Exchanges;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Clarion.Proxy.Filters.Access.SignIn;

/// <summary>
/// Reads Clarion's cookies from the headers as the client sent them, and sets them in the response. The names that it
/// takes and returns have no prefix.
/// </summary>
/// <param name="domain">The domain whose hosts share the cookies, or null for those of the request's host.</param>
internal readonly struct ProxyCookies(Exchange exchange, string? domain = null)
{
    /// <summary>The limit on the result of <see cref="FindNames"/>.</summary>
    private const int MaxNames = 64;

    /// <summary>Browsers let neither cleartext nor a sibling site set a cookie with this prefix.</summary>
    private const string HostPrefix = "__Host" + Infix;

    /// <summary>Browsers let any HTTPS site of the domain set a cookie with this prefix.</summary>
    private const string DomainPrefix = "__Secure" + Infix;

    private const string Infix = "-clarion-";

    private const int TypicalHeaderLength = 256;

    private string Prefix => domain is null ? HostPrefix : DomainPrefix;

    /// <summary>Returns the values of a <c>Cookie</c> header without Clarion's cookies.</summary>
    public static StringValues RemoveAll(StringValues header)
    {
        var text = header.Count == 1 ? header[0]! : string.Join("; ", (IEnumerable<string?>)header);
        if (!text.Contains(Infix, StringComparison.Ordinal))
            return header;
        var others = new DefaultInterpolatedStringHandler(0, 0, provider: null, stackalloc char[TypicalHeaderLength]);
        foreach (var range in text.AsSpan().Split(';'))
        {
            var cookie = text.AsSpan(range).Trim(' ');
            if (cookie.IsEmpty || cookie.StartsWith(HostPrefix) || cookie.StartsWith(DomainPrefix))
                continue;
            others.AppendLiteral(others.Text.IsEmpty ? "" : "; ");
            others.AppendFormatted(cookie);
        }

        return others.ToStringAndClear() is { Length: > 0 } remaining ? remaining : StringValues.Empty;
    }

    /// <summary>Returns the value of a cookie, or an empty span.</summary>
    public ReadOnlySpan<char> Find(string name)
    {
        foreach (var line in exchange.ReceivedCookies)
        {
            foreach (var range in line.AsSpan().Split(';'))
            {
                var cookie = line.AsSpan(range).Trim(' ');
                if (cookie.StartsWith(Prefix) && cookie[Prefix.Length..] is var rest && rest.StartsWith(name)
                    && rest[name.Length..] is ['=', .. var value])
                    return value;
            }
        }

        return [];
    }

    /// <summary>The names return in the response, so the client must not choose their characters or number.</summary>
    public List<string> FindNames(string start)
    {
        var prefix = Prefix;
        return
        [
            .. exchange.ReceivedCookies.SelectMany(line => line!.Split(';'))
                .Select(cookie => cookie.Split('=')[0].Trim(' '))
                .Where(name => name.StartsWith(prefix + start, StringComparison.Ordinal))
                .Where(name => HttpToken.IsUnreserved(name))
                .Distinct().Take(MaxNames).Select(name => name[prefix.Length..]),
        ];
    }

    public void Set(string name, string value, TimeSpan lifetime)
    {
        var seconds = ((long)lifetime.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        var scope = domain is null ? "Path=/" : $"Domain={domain}; Path=/";
        exchange.Context.Response.Headers.Append(
            "Set-Cookie", $"{Prefix}{name}={value}; Max-Age={seconds}; {scope}; Secure; HttpOnly; SameSite=Lax");
    }

    public void Delete(string name) => Set(name, "", TimeSpan.Zero);
}
