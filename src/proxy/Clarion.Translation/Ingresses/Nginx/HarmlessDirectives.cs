using System.Globalization;

namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Lists the directives that cannot affect access, which Clarion accepts and does not translate.</summary>
internal static class HarmlessDirectives
{
    /// <summary>The starts of the names of the directives that are ignored with a warning.</summary>
    private static readonly string[] Ignored =
    [
        "absolute_redirect", "access_log", "brotli", "charset", "chunked_transfer_encoding", "client_header_timeout",
        "default_type", "error_log", "error_page", "etag", "expires", "fastcgi_buffer", "grpc_socket_keepalive", "gzip",
        "http2_", "ignore_invalid_headers", "keepalive_", "large_client_header_buffers", "limit_rate", "lingering_",
        "open_file_cache", "opentelemetry", "opentracing", "port_in_redirect", "proxy_cache", "proxy_cookie_",
        "proxy_force_ranges", "proxy_http_version", "proxy_ignore_", "proxy_intercept_errors", "proxy_next_upstream",
        "proxy_no_cache", "proxy_pass_header", "proxy_socket_keepalive", "proxy_ssl_server_name", "proxy_ssl_session_",
        "reset_timedout_connection", "resolver", "rewrite_log", "server_tokens", "ssl_buffer_size", "ssl_session_",
        "ssl_stapling", "sub_filter_last_modified", "underscores_in_headers",
    ];

    /// <summary>The directives for buffers, sockets and files, which the proxy manages itself or lacks.</summary>
    private static readonly string[] Internal =
    [
        "client_body_buffer_size", "client_header_buffer_size", "grpc_buffer_size", "log_not_found",
        "proxy_buffer_size", "proxy_buffering", "proxy_buffers", "proxy_busy_buffers_size",
        "proxy_headers_hash_bucket_size", "proxy_headers_hash_max_size", "proxy_max_temp_file_size",
        "proxy_temp_file_write_size", "sendfile", "tcp_nodelay", "tcp_nopush",
    ];

    /// <summary>Returns whether the proxy achieves the purpose of a directive without it.</summary>
    public static bool IsNotNeeded(string[] words) => words switch
    {
        ["proxy_set_header", var name, var value] => SnippetHeaderRules.IsRedundant(name, value),
        ["proxy_cache_bypass", "$http_upgrade"] or ["proxy_http_version", "1.1"] => true,
        ["server_tokens" or "proxy_redirect" or "proxy_cache" or "sub_filter_last_modified", "off"] => true,
        ["proxy_ssl_server_name", "on"] => true,
        ["large_client_header_buffers", var count, [_, ..] size] =>
            ushort.TryParse(count, CultureInfo.InvariantCulture, out var number) && number > 0
                && LimitAnnotations.ParseSize(size) <= NginxDifferences.MaxRequestHeaderBytes / number,
        _ when RaisesHeaderLimit(words) => false,
        [_, _] or [_, _, _] => Internal.Contains(words[0])
            && words.Skip(1).All(value => value is "on" or "off" or [>= '0' and <= '9', ..]),
        _ => false,
    };

    /// <summary>Returns whether a directive can be ignored with a warning.</summary>
    public static bool CanIgnore(string[] words)
    {
        if (words is ["add_header", _, "$upstream_cache_status", .. [] or ["always"]] || RaisesHeaderLimit(words))
            return true;

        // A missing semicolon turns a restriction into arguments, and the page for 401 or 403 can be a sign-in page.
        var mayRestrict = words.Any(word => word is "allow" or "deny" or "return" or "internal" or "401" or "403");
        return words is [var name, _, ..] && !mayRestrict
            && Array.Exists(Ignored, start => name.StartsWith(start, StringComparison.Ordinal));
    }

    /// <summary>
    /// Returns whether ignoring a directive for which <see cref="CanIgnore"/> is true can lose data, break the site or
    /// weaken a protection.
    /// </summary>
    public static bool IsMissed(string[] words) => words switch
    {
        [_, "off"] or ["limit_rate", "0"] => false,

        // Responses would lose their encoding, their ranges or their replacement, which can hide a stack trace.
        ["charset" or "error_page" or "proxy_intercept_errors" or "proxy_force_ranges", ..] => true,

        // Cookies would lose their scope, or attributes such as Secure and HttpOnly.
        ["proxy_cookie_domain" or "proxy_cookie_path" or "proxy_cookie_flags", ..] => true,

        // The request of a client that does not wait for the response would be canceled.
        ["proxy_ignore_client_abort", ..] => true,

        // These times keep a response out of caches. The others only save requests.
        ["expires", .., "epoch" or "0" or "0s" or ['-' or '$', ..]] => true,
        ["limit_rate", ..] => true,
        ["large_client_header_buffers", _, var size] => NginxDifferences.ExceedsRequestLimit(size),
        _ => RaisesHeaderLimit(words),
    };

    private static bool RaisesHeaderLimit(string[] words) => words switch
    {
        ["client_header_buffer_size", var size] => NginxDifferences.ExceedsRequestLimit(size),
        ["proxy_buffer_size", var size] => NginxDifferences.ExceedsResponseLimit(size),
        _ => false,
    };
}
