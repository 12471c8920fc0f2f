namespace Clarion.Routing.Matching;

/// <summary>Exposes the parts of an HTTP request that route matching uses.</summary>
public interface IRoutableRequest
{
    /// <summary>The host, without the port.</summary>
    ReadOnlySpan<char> Host { get; }

    /// <summary>The path, which starts with a slash and excludes the query.</summary>
    ReadOnlySpan<char> Path { get; }

    string Method { get; }

    /// <summary>The length of the query, which determines the cost of <see cref="GetQueryParameter"/>.</summary>
    int QueryLength => 0;

    /// <summary>Whether the request is a gRPC call.</summary>
    bool IsGrpc { get; }

    /// <summary>Returns a header's values joined by commas, or null if the header is absent.</summary>
    /// <param name="name">The case-insensitive header name.</param>
    string? GetHeader(string name);

    /// <summary>Returns a query parameter's first value, or null if the parameter is absent.</summary>
    /// <param name="name">The case-sensitive parameter name.</param>
    string? GetQueryParameter(string name);
}
