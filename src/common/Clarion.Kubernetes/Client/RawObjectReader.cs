using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using Clarion.Api;
using Clarion.Api.Meta;

namespace Clarion.Kubernetes.Client;

/// <summary>Reads container logs, the server version, and objects as raw JSON.</summary>
public sealed class RawObjectReader(KubernetesClient client)
{
    /// <param name="group">The API group, or an empty string for the core group.</param>
    /// <param name="ns">The namespace, or null for all namespaces.</param>
    /// <param name="fieldSelector">A field selector such as <c>metadata.name=config</c>, or null.</param>
    public Task<ApiResult<JsonNode>> ListAsync(
        string group,
        string version,
        string plural,
        string? ns,
        string? fieldSelector,
        CancellationToken cancellationToken,
        string? labelSelector = null)
    {
        var request = new ApiRequest(new ApiOperation("list", group, version, plural, new ObjectKey(ns ?? "", "")))
        {
            Query = [("fieldSelector", fieldSelector), ("labelSelector", labelSelector)],
        };
        return client.RequestSender.SendAsync(request, ReadAsync, ClientLimits.ListTimeout, cancellationToken);
    }

    /// <summary>Reads up to 8 MiB of a container's log.</summary>
    /// <param name="previous">Whether to read the log of the previous container instance.</param>
    /// <param name="tailLines">The number of lines to return from the end of the log.</param>
    /// <param name="filter">Selects the lines that count, or null for all lines.</param>
    public Task<ApiResult<string>> GetLogAsync(
        ObjectKey pod, string container, bool previous, int tailLines, Func<string, bool>? filter,
        CancellationToken cancellationToken)
    {
        var request = new ApiRequest(ApiOperation.Create("get", Kinds.Pod, pod, "log"))
        {
            Query =
            [
                ("container", container),
                ("previous", previous ? "true" : null),
                ("tailLines", $"{(filter is null ? tailLines : ClientLimits.MaxFilteredLogLines)}"),
                ("limitBytes", filter is null ? $"{ClientLimits.MaxLogBytes}" : null),
            ],
        };
        return client.RequestSender.SendAsync(
            request,
            (response, token) => ReadLastLinesAsync(response, tailLines, filter, token),
            filter is null ? ClientLimits.ReadTimeout : ClientLimits.ListTimeout,
            cancellationToken);
    }

    /// <summary>
    /// Opens a container's log. Each line starts with the time at which the container runtime received it (RFC 3339)
    /// and a space. The request is not retried.
    /// </summary>
    /// <returns>A stream without a size limit or a timeout. The caller must dispose it.</returns>
    public Task<ApiResult<Stream>> OpenLogAsync(ObjectKey pod, PodLogQuery query, CancellationToken cancellationToken)
    {
        var request = new ApiRequest(ApiOperation.Create("get", Kinds.Pod, pod, "log"))
        {
            Query =
            [
                ("container", query.Container),
                ("timestamps", "true"),
                ("previous", query.IsPrevious ? "true" : null),
                ("follow", query.Follows ? "true" : null),
                ("sinceTime",
                    query.Since?.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss'Z'", CultureInfo.InvariantCulture)),
                ("tailLines", $"{query.TailLines}"),
                ("limitBytes", $"{query.LimitBytes}"),
            ],
        };
        return client.RequestSender.OpenStreamAsync(request, ClientLimits.LogOpenTimeout, cancellationToken);
    }

    /// <summary>Returns the API server's version, such as <c>v1.36.0</c>.</summary>
    /// <param name="retries">Whether to retry after a transient failure, such as a refused connection.</param>
    public Task<ApiResult<string>> GetVersionAsync(CancellationToken cancellationToken, bool retries = true) =>
        client.RequestSender.SendAsync(
        new ApiRequest(new ApiOperation("get", "", "", "version", new ObjectKey("", "")))
        {
            Path = "/version",
            IsRetryDisabled = !retries,
        },
        static async (response, token) => (await ReadAsync(response, token))["gitVersion"]?.ToString()
            ?? throw new JsonException("gitVersion is missing"),
        ClientLimits.ReadTimeout,
        cancellationToken);

    /// <summary>Returns whether discovery, which every authenticated user may read, confirms an API group.</summary>
    public async Task<bool> IsGroupServedAsync(string group, CancellationToken cancellationToken) =>
        (await DiscoverAsync(group, cancellationToken)).IsSuccess;

    /// <summary>Reads a discovery document.</summary>
    /// <param name="name">GROUP, GROUP/VERSION, or an empty string for the list of groups.</param>
    public Task<ApiResult<JsonNode>> DiscoverAsync(string name, CancellationToken cancellationToken)
    {
        var request = new ApiRequest(new ApiOperation("get", "", "", "apis", new ObjectKey("", name)))
        {
            Path = $"/apis/{name}".TrimEnd('/'),
        };
        return client.RequestSender.SendAsync(request, ReadAsync, ClientLimits.ReadTimeout, cancellationToken);
    }

    private static async Task<string> ReadLastLinesAsync(
        HttpResponseMessage response, int count, Func<string, bool>? filter, CancellationToken cancellationToken)
    {
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync(cancellationToken));
        var lines = new Queue<string>();
        var length = 0L;
        while (await reader.ReadLineAsync(cancellationToken) is { } line)
        {
            if (filter?.Invoke(line) == false)
                continue;
            lines.Enqueue(line);
            length += line.Length;
            while (lines.Count > count || length > ClientLimits.MaxLogBytes)
                length -= lines.Dequeue().Length;
        }

        return string.Concat(lines.Select(line => $"{line}\n"));
    }

    private static async Task<JsonNode> ReadAsync(HttpResponseMessage response, CancellationToken cancellationToken) =>
        await JsonNode.ParseAsync(
            await response.Content.ReadAsStreamAsync(cancellationToken), cancellationToken: cancellationToken)
        ?? throw new JsonException("expected an object but found null");
}
