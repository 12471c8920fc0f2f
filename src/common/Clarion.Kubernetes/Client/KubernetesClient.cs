using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization.Metadata;
using Clarion.Api;
using Clarion.Api.Authentication;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Credentials;
using Clarion.Kubernetes.Informers;
using Microsoft.Extensions.Logging;

namespace Clarion.Kubernetes.Client;

/// <summary>
/// A thread-safe Kubernetes API client that uses one shared HTTP/2 connection. Expected failures are returned as
/// <see cref="ApiError"/> values.
/// </summary>
/// <remarks>
/// Every request has a timeout, and overloads without a timeout parameter use a default. Reads are retried with backoff
/// after transient failures until the timeout expires. Writes are retried only after a 429 response, which guarantees
/// that the write was not applied.
/// </remarks>
public sealed class KubernetesClient : IAsyncDisposable
{
    private readonly ApiTransport transport;

    internal KubernetesClient(ApiTransport transport, TimeProvider time, Jitter jitter)
    {
        this.transport = transport;
        Jitter = jitter;
        RequestSender = new RequestSender(transport, time, jitter);
        Lister = new(RequestSender);
        Raw = new RawObjectReader(this);
    }

    /// <summary>
    /// Gets a reader for complete objects, including the fields that the records in <see cref="Api"/> omit.
    /// </summary>
    public RawObjectReader Raw { get; }

    /// <summary>Gets the configured host name or address of the API server.</summary>
    public string ServerHost => transport.ServerHost;

    internal RequestSender RequestSender { get; }

    internal Lister Lister { get; }

    internal Jitter Jitter { get; }

    /// <summary>Gets the signal that wakes this client's informers while they wait for a CRD.</summary>
    internal CrdInstalledSignal CrdInstalled { get; } = new();

    /// <summary>Creates a client. No connection is opened until the first request.</summary>
    public static KubernetesClient Connect(
        ClientConfiguration configuration, TimeProvider time, ILoggerFactory loggerFactory)
    {
        if (configuration.InsecureSkipTlsVerify)
            loggerFactory.CreateLogger<KubernetesClient>().TlsVerificationDisabled(configuration.Server);
        return new KubernetesClient(new ApiTransport(configuration, null, time), time, Jitter.CreateWithRandomSeed());
    }

    /// <summary>
    /// Obtains credentials in advance, because an interactive login through an exec plugin can take longer than a
    /// request timeout.
    /// </summary>
    /// <returns>Null on success, otherwise the error.</returns>
    public async Task<ApiError?> AuthenticateAsync(CancellationToken cancellationToken)
    {
        try
        {
            await transport.AuthenticateAsync(null, cancellationToken);
            return null;
        }
        catch (CredentialException exception)
        {
            return new ApiError(ApiErrorReason.Unauthorized, 0, exception.Message);
        }
    }

    public Task<ApiResult<T>> GetAsync<T>(ObjectKind<T> kind, ObjectKey key, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var request = new ApiRequest(ApiOperation.Create("get", kind, key));
        return RequestSender.SendAsync(request, kind.Json, ClientLimits.ReadTimeout, cancellationToken);
    }

    /// <summary>
    /// Gets an object through its <c>status</c> subresource, which returns the whole object but needs RBAC permissions
    /// only for the subresource.
    /// </summary>
    public Task<ApiResult<T>> GetStatusAsync<T>(
        ObjectKind<T> kind, ObjectKey key, TimeSpan timeout, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var request = new ApiRequest(ApiOperation.Create("get", kind, key, "status"));
        return RequestSender.SendAsync(request, kind.Json, timeout, cancellationToken);
    }

    /// <summary>
    /// Lists all matching objects with pagination. The result is consistent as of the first page's resourceVersion.
    /// </summary>
    public Task<ApiResult<ObjectList<T>>> ListAsync<T>(
        ObjectKind<T> kind, ListQuery query, CancellationToken cancellationToken)
        where T : class, IObject => Lister.ListAllAsync(kind, query, item => item, cancellationToken);

    /// <summary>Lists all matching objects, and trims those of each page at once to save memory.</summary>
    public Task<ApiResult<ObjectList<T>>> ListTrimmedAsync<T>(
        ObjectKind<T> kind, ListQuery query, Func<T, T> trim, CancellationToken cancellationToken)
        where T : class, IObject => Lister.ListAllAsync(kind, query, trim, cancellationToken);

    /// <summary>Creates an object in the namespace given in its metadata.</summary>
    public Task<ApiResult<T>> CreateAsync<T>(ObjectKind<T> kind, T target, CancellationToken cancellationToken)
        where T : class, IObject => CreateAsync(kind, target, ClientLimits.WriteTimeout, cancellationToken);

    public Task<ApiResult<T>> CreateAsync<T>(
        ObjectKind<T> kind, T target, TimeSpan timeout, CancellationToken cancellationToken)
        where T : class, IObject
    {
        // The API server requires both fields for a custom resource, and most records omit them.
        var body = JsonSerializer.SerializeToNode(target, kind.Json)!;
        body["apiVersion"] = kind.ApiVersion;
        body["kind"] = kind.Kind;
        var request = new ApiRequest(ApiOperation.Create("create", kind, target.Metadata.Key))
        {
            Body = Encoding.UTF8.GetBytes(body.ToJsonString()),
        };
        return RequestSender.SendAsync(request, kind.Json, timeout, cancellationToken);
    }

    /// <summary>
    /// Replaces an object with PUT. The request erases every field that the records in <see cref="Api"/> omit, so use
    /// it only for objects that Clarion fully owns, such as a Lease.
    /// </summary>
    public Task<ApiResult<T>> ReplaceAsync<T>(ObjectKind<T> kind, T target, CancellationToken cancellationToken)
        where T : class, IObject => ReplaceAsync(kind, target, ClientLimits.WriteTimeout, cancellationToken);

    public Task<ApiResult<T>> ReplaceAsync<T>(
        ObjectKind<T> kind, T target, TimeSpan timeout, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var request = new ApiRequest(ApiOperation.Create("update", kind, target.Metadata.Key))
        {
            Body = JsonSerializer.SerializeToUtf8Bytes(target, kind.Json),
        };
        return RequestSender.SendAsync(request, kind.Json, timeout, cancellationToken);
    }

    /// <summary>Patches an object or one of its subresources.</summary>
    public Task<ApiResult<T>> PatchAsync<T>(
        ObjectKind<T> kind, ObjectKey key, Patch patch, CancellationToken cancellationToken)
        where T : class, IObject => PatchAsync(kind, key, patch, ClientLimits.WriteTimeout, cancellationToken);

    public Task<ApiResult<T>> PatchAsync<T>(
        ObjectKind<T> kind, ObjectKey key, Patch patch, TimeSpan timeout, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var request = new ApiRequest(ApiOperation.Create("patch", kind, key, patch.Subresource))
        {
            Body = patch.Body,
            MediaType = patch.MediaType,
        };
        return RequestSender.SendAsync(request, kind.Json, timeout, cancellationToken);
    }

    /// <summary>Deletes an object. The call also succeeds if finalizers delay the removal.</summary>
    /// <param name="uid">
    /// The UID that the object must have, or null for no precondition. A mismatch fails with Conflict.
    /// </param>
    public Task<ApiResult<Unit>> DeleteAsync<T>(
        ObjectKind<T> kind, ObjectKey key, string? uid, CancellationToken cancellationToken)
        where T : class, IObject
    {
        var options = new JsonObject { ["preconditions"] = new JsonObject { ["uid"] = uid } };
        var request = new ApiRequest(ApiOperation.Create("delete", kind, key))
        {
            Body = uid is null ? null : Encoding.UTF8.GetBytes(options.ToJsonString()),
        };
        return RequestSender.SendAsync(
            request, static (_, _) => Task.FromResult(default(Unit)), ClientLimits.WriteTimeout, cancellationToken);
    }

    /// <summary>Requests a token for a ServiceAccount through its <c>token</c> subresource.</summary>
    public Task<ApiResult<TokenRequest>> RequestTokenAsync(
        ObjectKey serviceAccount, TokenRequest tokenRequest, CancellationToken cancellationToken)
    {
        var request = new ApiRequest(new ApiOperation("create", "", "v1", "serviceaccounts", serviceAccount, "token"))
        {
            Body = JsonSerializer.SerializeToUtf8Bytes(tokenRequest, ApiJson.Default.TokenRequest),
        };
        return RequestSender.SendAsync(
            request, ApiJson.Default.TokenRequest, ClientLimits.WriteTimeout, cancellationToken);
    }

    /// <summary>
    /// Creates a SelfSubjectReview, and returns the response. It passes admission like any other write, but stores
    /// nothing, and every user may create it.
    /// </summary>
    public Task<ApiResult<string>> ReviewSelfAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var operation = new ApiOperation(
            "create", "authentication.k8s.io", "v1", "selfsubjectreviews", new ObjectKey("", ""));
        var request = new ApiRequest(operation) { Body = "{}"u8.ToArray() };
        return RequestSender.SendAsync(
            request, static (response, token) => response.Content.ReadAsStringAsync(token), timeout, cancellationToken);
    }

    /// <summary>
    /// Sends a GET request to a pod through the API server's <c>proxy</c> subresource, without retries.
    /// </summary>
    /// <param name="pod">The pod and its port, from 1 to 65535.</param>
    /// <param name="headers">Additional request headers. The API server does not forward Authorization.</param>
    public Task<ApiResult<T>> GetFromPodAsync<T>(
        (ObjectKey Key, int Port) pod,
        string path,
        IReadOnlyDictionary<string, string> headers,
        JsonTypeInfo<T> typeInfo,
        TimeSpan timeout,
        CancellationToken cancellationToken)
        where T : class
    {
        var request = new ApiRequest(ApiOperation.Create("get", Kinds.Pod, pod.Key, "proxy"))
        {
            Path = $"/api/v1/namespaces/{pod.Key.Namespace}/pods/{pod.Key.Name}:{pod.Port}/proxy{path}",
            Headers = headers,
            IsRetryDisabled = true,
        };
        return RequestSender.SendAsync(request, typeInfo, timeout, cancellationToken);
    }

    public ValueTask DisposeAsync()
    {
        transport.Dispose();
        return ValueTask.CompletedTask;
    }
}
