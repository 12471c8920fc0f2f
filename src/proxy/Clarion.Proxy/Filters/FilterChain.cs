using Clarion.Proxy.Exchanges;

namespace Clarion.Proxy.Filters;

/// <summary>An immutable, ordered list of filters. Running it allocates nothing.</summary>
internal sealed class FilterChain
{
    private static readonly FilterChain Empty = new(null, null);

    private readonly IFilter? first;
    private readonly FilterChain? rest;

    private FilterChain(IFilter? first, FilterChain? rest)
    {
        this.first = first;
        this.rest = rest;
    }

    /// <summary>The filters, in the order in which a request passes through them.</summary>
    public IEnumerable<IFilter> Filters => first is null ? [] : rest!.Filters.Prepend(first);

    /// <param name="filters">The filters in order. Null entries are skipped.</param>
    public static FilterChain Create(params ReadOnlySpan<IFilter?> filters)
    {
        var chain = Empty;
        for (var i = filters.Length - 1; i >= 0; i--)
        {
            if (filters[i] is { } filter)
                chain = new FilterChain(filter, chain);
        }

        return chain;
    }

    public FilterChain Prepend(IFilter filter) => new(filter, this);

    public Task RunAsync(Exchange exchange) => first is null ? Task.CompletedTask : first.InvokeAsync(exchange, rest!);
}
