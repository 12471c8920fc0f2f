using System.Buffers;
using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;

namespace Clarion.EmbeddedApiServer.Http;

/// <summary>Writes HTTP responses with the same headers as kube-apiserver.</summary>
internal static class ApiResponses
{
    public const string JsonContentType = "application/json";

    // Clients limit the size of response headers, so warnings are capped at the same lengths as in kube-apiserver.
    private const int MaxTotalWarningLength = 4096;
    private const int TruncatedWarningLength = 256;

    /// <summary>Writes a JSON object followed by a newline.</summary>
    public static Task WriteJsonAsync(HttpContext context, int statusCode, JsonObject body) =>
        WriteRawJsonAsync(context, statusCode, JsonText.ToUtf8(body));

    /// <summary>Writes serialized JSON followed by a newline.</summary>
    public static Task WriteRawJsonAsync(HttpContext context, int statusCode, ReadOnlyMemory<byte> json)
    {
        SetHeaders(context, statusCode, JsonContentType);
        context.Response.ContentLength = json.Length + 1;
        var output = context.Response.BodyWriter;
        output.Write(json.Span);
        output.Write("\n"u8);
        return output.FlushAsync(context.RequestAborted).AsTask();
    }

    public static Task WriteTextAsync(HttpContext context, int statusCode, string text)
    {
        SetHeaders(context, statusCode, "text/plain; charset=utf-8");
        return context.Response.WriteAsync(text, context.RequestAborted);
    }

    /// <summary>Writes an error as a Status, or as plain text where kube-apiserver does so.</summary>
    public static Task WriteFailureAsync(HttpContext context, ApiFailure failure)
    {
        if (failure.Details?.RetryAfterSeconds is > 0 and var seconds)
            context.Response.Headers.RetryAfter = seconds.ToString(CultureInfo.InvariantCulture);
        return failure.IsPlainText
            ? WriteTextAsync(context, failure.Code, failure.Message)
            : WriteJsonAsync(context, failure.Code, failure.ToJson());
    }

    /// <summary>
    /// Adds <c>Warning</c> headers, which kubectl prints. If the warnings exceed the total size limit, each warning is
    /// truncated and those that still do not fit are dropped.
    /// </summary>
    public static void AddWarnings(HttpContext context, IReadOnlyList<string> warnings)
    {
        var exceedsLimit = warnings.Sum(text => (long)text.Length) > MaxTotalWarningLength;
        var remainingLength = MaxTotalWarningLength;
        var includedWarnings = warnings
            .Select(
                text => exceedsLimit && text.Length > TruncatedWarningLength ? text[..TruncatedWarningLength] : text)
            .TakeWhile(text => (remainingLength -= text.Length) >= 0);
        context.Response.Headers["Warning"] = includedWarnings.Select(text => $"299 - \"{Escape(text)}\"").ToArray();
    }

    /// <summary>Sets the status code and headers. The caller writes the body.</summary>
    public static void SetHeaders(HttpContext context, int statusCode, string contentType)
    {
        context.Response.StatusCode = statusCode;
        context.Response.ContentType = contentType;
        context.Response.Headers.CacheControl = "no-cache, private";
        context.Response.Headers.XContentTypeOptions = "nosniff";
    }

    /// <summary>Escapes text for an HTTP quoted string, which allows only printable ASCII.</summary>
    private static string Escape(string text) => string.Concat(text.Select(c => c switch
    {
        '"' or '\\' => $"\\{c}",
        >= ' ' and < '\u007f' => c.ToString(),
        _ => "?",
    }));
}
