using System.Net;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Clarion.Hosting.Http;

/// <summary>Answers GET of a few paths, and never without a token that its gate admits.</summary>
/// <param name="tell">Told once why it cannot listen.</param>
internal sealed class GuardedServer(
    TokenGate gate,
    IReadOnlyDictionary<string, RequestDelegate> answers,
    Action<KestrelServerOptions> listen,
    Action<string> tell)
{
    /// <summary>A few people and scripts at once.</summary>
    internal const int ConnectionsMax = 16;

    /// <summary>A token is about 1,200 bytes, and a proxy adds a few headers.</summary>
    private const int HeadersLengthMax = 16 * 1024;

    private static readonly TimeSpan HeadersTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(30);

    /// <summary>Listens until cancelled; while that is not possible, it tries again.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        SmallServer.RunAsync(Configure, AnswerAsync, tell, cancellationToken);

    private void Configure(KestrelServerOptions options)
    {
        options.Limits.MaxRequestBodySize = 0;
        options.Limits.MaxRequestHeadersTotalSize = HeadersLengthMax;
        options.Limits.RequestHeadersTimeout = HeadersTimeout;
        options.Limits.KeepAliveTimeout = KeepAlive;
        ConnectionLimit.Apply(options, ConnectionsMax);
        listen(options);
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var (request, response) = (context.Request, context.Response);
        var answer = answers.GetValueOrDefault(request.Path.Value ?? "");
        (response.StatusCode, var problem) =
            answer is null ? (StatusCodes.Status404NotFound, $"not found; try {string.Join(" and ", answers.Keys)}")
            : !HttpMethods.IsGet(request.Method) ? (StatusCodes.Status405MethodNotAllowed, "only GET is allowed")
            : await ConnectionLimit.WhileBusyAsync(context, () => FindProblemAsync(context));
        await (problem is null ? answer!(context) : response.WriteAsync(problem + "\n", context.RequestAborted));
    }

    private async Task<(int Code, string? Problem)> FindProblemAsync(HttpContext context)
    {
        var token = gate.TokenIn(context.Request.Headers);
        var source = context.Connection.RemoteIpAddress ?? IPAddress.None;
        return await gate.AdmitAsync(token, source, context.RequestAborted) switch
        {
            Admission.Granted => (StatusCodes.Status200OK, null),
            Admission.Refused => (StatusCodes.Status401Unauthorized, gate.Requirement),
            Admission.Forbidden => (StatusCodes.Status403Forbidden, gate.Requirement),
            Admission.Busy => (StatusCodes.Status429TooManyRequests, "too many tokens; retry in a second"),
            _ => (StatusCodes.Status503ServiceUnavailable, "the API server cannot verify the token"),
        };
    }
}
