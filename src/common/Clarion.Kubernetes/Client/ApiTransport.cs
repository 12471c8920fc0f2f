using System.Net;
using System.Net.Http.Headers;
using Clarion.Kubernetes.Credentials;

namespace Clarion.Kubernetes.Client;

/// <summary>
/// Sends authenticated requests over one shared connection and tracks when that connection is replaced.
/// </summary>
internal sealed class ApiTransport : IDisposable
{
    private readonly ClientConfiguration configuration;
    private readonly string baseUrl;
    private readonly Func<HttpMessageHandler>? createHandler;
    private readonly ServerCertificateValidator validator;
    private readonly TimeProvider time;
    private readonly Lock credentialGate = new();
    private HttpMessageInvoker invoker;
    private ApiConnection connection;

    /// <summary>
    /// Sends the requests for streams, or null until the first one. The API server allows 100 requests per connection,
    /// so the logs of many pods would block all other requests on the shared connection.
    /// </summary>
    private HttpMessageInvoker? streamInvoker;

    /// <summary>The thumbprint of the exec plugin's certificate that the invoker presents.</summary>
    private string? presentedThumbprint;

    /// <param name="handler">
    /// The HTTP handler to use, or null to create one that connects to the configured server.
    /// </param>
    public ApiTransport(ClientConfiguration configuration, HttpMessageHandler? handler, TimeProvider time)
    {
        this.configuration = configuration;
        this.time = time;
        baseUrl = configuration.Server.AbsoluteUri.TrimEnd('/');
        validator = new ServerCertificateValidator(configuration);
        connection = new ApiConnection(Instant.Now(time));
        createHandler = handler is null ? () => SocketTransport.Create(configuration, validator, OnConnected) : null;
        invoker = new HttpMessageInvoker(handler ?? createHandler!(), disposeHandler: true);
    }

    /// <summary>Gets the server's host name or address. An IPv6 address has no brackets.</summary>
    public string ServerHost => configuration.Server.IdnHost;

    /// <summary>Gets the connection that new requests use.</summary>
    public ApiConnection Connection => Volatile.Read(ref connection);

    /// <summary>
    /// Sends a request and waits for the response headers. After a 401 response, retries once if newer credentials are
    /// available.
    /// </summary>
    public async Task<HttpResponseMessage> SendAsync(ApiRequest request, CancellationToken cancellationToken)
    {
        var credential = await AuthenticateAsync(null, cancellationToken);
        var response = await SendAsync(request, credential.Token, cancellationToken);
        if (response.StatusCode != HttpStatusCode.Unauthorized)
            return response;

        // The token may have rotated since it was read.
        var refreshedCredential = await AuthenticateAsync(credential, cancellationToken);
        if (refreshedCredential == credential)
            return response;
        response.Dispose();
        return await SendAsync(request, refreshedCredential.Token, cancellationToken);
    }

    /// <summary>
    /// Gets the current credentials. This can exceed a request timeout if an exec plugin requires an interactive login.
    /// </summary>
    /// <exception cref="CredentialException">The exec plugin returned no credentials.</exception>
    /// <param name="rejected">The credentials that the API server just rejected, or null.</param>
    public async Task<Credential> AuthenticateAsync(Credential? rejected, CancellationToken cancellationToken)
    {
        if (configuration is not { Exec: { } plugin, Token: null, ClientCertificate: null })
            return new Credential(
                configuration.Token?.Read(Instant.Now(time), forceReload: rejected is not null), null, null);
        var credential = await plugin.GetAsync(rejected, time, cancellationToken);

        // A TLS connection keeps the client certificate of its handshake, so a new certificate needs a new connection.
        lock (credentialGate)
        {
            var thumbprint = plugin.LatestCredential?.Certificate?.Thumbprint;
            if (thumbprint != presentedThumbprint && createHandler is not null)
            {
                var replacement = new HttpMessageInvoker(createHandler(), disposeHandler: true);
                Interlocked.Exchange(ref invoker, replacement).Dispose();
                Interlocked.Exchange(ref streamInvoker, null)?.Dispose();
                presentedThumbprint = thumbprint;
            }
        }

        return credential;
    }

    public ApiError CreateConnectionError(ApiOperation operation, Exception exception) =>
        exception is CredentialException
        ? new ApiError(ApiErrorReason.Unauthorized, 0, exception.Message)
        : ErrorReader.CreateConnectionError(operation, configuration.Server, exception, validator.LastError);

    /// <summary>Records a new connection and signals the users of the previous one.</summary>
    public void OnConnected()
    {
        var previousConnection = Interlocked.Exchange(ref connection, new ApiConnection(Instant.Now(time)));
        previousConnection.MarkReplaced();
    }

    public void Dispose()
    {
        invoker.Dispose();
        streamInvoker?.Dispose();
        connection.Dispose();
    }

    private HttpMessageInvoker GetStreamInvoker()
    {
        lock (credentialGate)
        {
            if (streamInvoker is null)
            {
                var handler = SocketTransport.Create(configuration, validator, () => { });
                handler.EnableMultipleHttp2Connections = true;
                streamInvoker = new HttpMessageInvoker(handler, disposeHandler: true);
            }

            return streamInvoker;
        }
    }

    private async Task<HttpResponseMessage> SendAsync(
        ApiRequest request, string? token, CancellationToken cancellationToken)
    {
        // HttpClient joins the values of a header with commas, but the API server expects one line for each group or
        // extra value. Only HTTP/1.1 allows writing such lines into a single value.
        var impersonation = (configuration.Impersonation?.GetHeaders() ?? []).ToLookup(
            header => header.Key, header => header.Value, StringComparer.OrdinalIgnoreCase);
        var needsHttp1 = request.IsUpgrade || impersonation.Any(values => values.Count() > 1);
        using var message = new HttpRequestMessage(request.Method, new Uri(baseUrl + request.GetPathAndQuery()))
        {
            Version = needsHttp1 ? HttpVersion.Version11 : HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionOrLower,
        };

        // SocketsHttpHandler takes the expected TLS server name only from the Host header.
        message.Headers.Host = configuration.TlsServerName;
        message.Headers.TryAddWithoutValidation("User-Agent", configuration.UserAgent);
        // The kubelet rejects an upgrade that accepts only JSON.
        message.Headers.TryAddWithoutValidation("Accept", request.IsUpgrade ? "*/*" : "application/json");
        if (token is not null)
            message.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        else if (configuration.BasicCredentials is { } basic)
            message.Headers.Authorization = new AuthenticationHeaderValue("Basic", basic);
        foreach (var (name, value) in request.Headers)
            message.Headers.TryAddWithoutValidation(name, value);
        foreach (var values in impersonation)
        {
            var isAdded = message.Headers.TryAddWithoutValidation(
                values.Key, string.Join($"\r\n{values.Key}: ", values));
            Invariant.Check(isAdded, "no request is sent without its impersonation headers");
        }

        if (request.Body is { } body)
        {
            message.Content = new ReadOnlyMemoryContent(body);
            message.Content.Headers.ContentType = new MediaTypeHeaderValue(request.MediaType);
        }

        if (request.IsStream && createHandler is not null)
            return await GetStreamInvoker().SendAsync(message, cancellationToken);
        var response = await Volatile.Read(ref invoker).SendAsync(message, cancellationToken);
        Connection.RecordActivity(Instant.Now(time));
        return response;
    }
}
