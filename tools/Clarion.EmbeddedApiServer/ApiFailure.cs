using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;

namespace Clarion.EmbeddedApiServer;

/// <summary>The <c>details</c> field of a Kubernetes Status. Empty fields are omitted from the JSON.</summary>
/// <param name="Kind">
/// The plural resource name for errors such as NotFound and AlreadyExists, or the kind for Invalid errors.
/// </param>
internal sealed record FailureDetails(string Name = "", string Group = "", string Kind = "")
{
    public string Uid { get; init; } = "";

    public IReadOnlyList<FieldFailure> Causes { get; init; } = [];

    /// <summary>The retry delay, which is also sent in the <c>Retry-After</c> header, or 0 for none.</summary>
    public int RetryAfterSeconds { get; init; }

    public JsonObject ToJson()
    {
        var json = new JsonObject();
        foreach (var (name, text) in new[] { ("name", Name), ("group", Group), ("kind", Kind), ("uid", Uid) })
        {
            if (text.Length > 0)
                json[name] = text;
        }

        if (Causes.Count > 0)
            json["causes"] = new JsonArray([.. Causes.Select(cause => cause.ToJson())]);
        if (RetryAfterSeconds > 0)
            json["retryAfterSeconds"] = RetryAfterSeconds;
        return json;
    }
}

/// <summary>An API error, which is sent as a Kubernetes Status. The messages imitate kube-apiserver.</summary>
/// <param name="Reason">The <c>reason</c> field of the Status, or empty to omit it.</param>
/// <param name="Message">The message that kubectl prints.</param>
/// <param name="Details">The <c>details</c> field of the Status, or <c>null</c> to omit it.</param>
internal sealed record ApiFailure(int Code, string Reason, string Message, FailureDetails? Details = null)
{
    public static readonly ApiFailure Unauthorized = new(401, "Unauthorized", "Unauthorized");

    /// <summary>The group and version exist, but the resource or subresource does not.</summary>
    public static readonly ApiFailure NoSuchResource =
        new(404, "NotFound", "the server could not find the requested resource", new FailureDetails());

    public static readonly ApiFailure NoSuchPath = new(404, "", "404 page not found\n") { IsPlainText = true };

    public static readonly ApiFailure MethodNotAllowed =
        new(405, "MethodNotAllowed", "the server does not allow this method on the requested resource",
            new FailureDetails());

    /// <summary>The patch cannot be applied. Like kube-apiserver, the error gives no reason.</summary>
    public static readonly ApiFailure PatchNotApplicable =
        new(422, "Invalid", "the server rejected our request due to an error in our request", new FailureDetails());

    public static readonly ApiFailure TooLargeToStore = new(500, "", "etcdserver: request is too large");

    public IReadOnlyList<FieldFailure> Causes => Details?.Causes ?? [];

    /// <summary>Whether the response is the message as plain text instead of a Status.</summary>
    public bool IsPlainText { get; init; }

    /// <summary>The decoder's error if the request body could not be decoded, otherwise <c>null</c>.</summary>
    public string? DecodingError { get; init; }

    /// <summary>
    /// If the request's continue token has expired, a replacement token that continues the list from the current state.
    /// </summary>
    public string? ContinueToken { get; init; }

    public static ApiFailure BadRequest(string message) => new(400, "BadRequest", message);

    /// <summary>Creates the error for a body that cannot be decoded as the given kind.</summary>
    /// <param name="error">The error, in the wording of the Go decoder.</param>
    public static ApiFailure NotDecodable(ServedKind kind, string error) => BadRequest(
        $"{kind.Kind} in version \"{kind.Version}\" cannot be handled as a {kind.Kind}: {error}") with
    {
        DecodingError = error,
    };

    public static ApiFailure NotFound(ServedKind kind, string name) =>
        new ApiFailure(404, "NotFound", $"{kind.QualifiedResource} \"{name}\" not found", CreateDetails(kind, name));

    public static ApiFailure AlreadyExists(ServedKind kind, string name, bool isTerminating) => new(
        409, "AlreadyExists",
        $"{(isTerminating ? "object is being deleted: " : "")}{kind.QualifiedResource} \"{name}\" already exists",
        CreateDetails(kind, name));

    public static ApiFailure Conflict(ServedKind kind, string name, string detail) =>
        Conflict(kind.QualifiedResource, detail, CreateDetails(kind, name));

    /// <summary>Creates the conflict error for a stale resourceVersion.</summary>
    public static ApiFailure StaleResourceVersion(ServedKind kind, string name) => Conflict(
        kind, name, "the object has been modified; please apply your changes to the latest version and try again");

    /// <summary>
    /// Creates the error for a failed delete precondition. Unlike other conflicts, it names the kind instead of the
    /// plural resource name.
    /// </summary>
    public static ApiFailure PreconditionFailed(ServedKind kind, string name, string detail) =>
        Conflict(kind.QualifiedKind, detail, new FailureDetails(name, kind.Group, kind.Kind));

    public static ApiFailure Forbidden(
        ServedKind kind, string name, string detail, params IReadOnlyList<FieldFailure> causes)
    {
        var subject = name.Length == 0 ? kind.QualifiedResource : $"{kind.QualifiedResource} \"{name}\"";
        return new ApiFailure(
            403, "Forbidden", $"{subject} is forbidden: {detail}", CreateDetails(kind, name) with { Causes = causes });
    }

    public static ApiFailure Invalid(ServedKind kind, string name, params IReadOnlyList<FieldFailure> causes) =>
        Invalid(kind.QualifiedKind, new FailureDetails(name, kind.Group, kind.Kind) { Causes = causes });

    /// <summary>Creates the error for invalid request options.</summary>
    /// <param name="optionsKind">The kind of the options, for example <c>ListOptions</c>.</param>
    public static ApiFailure InvalidOptions(string optionsKind, params IReadOnlyList<FieldFailure> causes) =>
        Invalid($"{optionsKind}.meta.k8s.io", new FailureDetails("", "meta.k8s.io", optionsKind) { Causes = causes });

    /// <summary>
    /// Creates the error for a patch or patch result that cannot be decoded. The error contains no name or kind.
    /// </summary>
    public static ApiFailure InvalidPatch(string text, string error)
    {
        var causes = new FieldFailureList();
        causes.AddInvalid("patch", text, error);
        return Invalid("", new FailureDetails() { Causes = causes.All });
    }

    public static ApiFailure UnsupportedMediaType(string message) =>
        new ApiFailure(415, "UnsupportedMediaType", message, new FailureDetails());

    public static ApiFailure Internal(string message) => new(500, "", message);

    public static ApiFailure VersionTooLarge(long requested, long current) =>
        new ApiFailure(
            504, "Timeout", $"Timeout: Too large resource version: {requested}, current: {current}",
            new FailureDetails
            {
                Causes = [new FieldFailure("ResourceVersionTooLarge", "Too large resource version", "")],
                RetryAfterSeconds = 1,
            });

    public static ApiFailure Expired(string message) => new(410, "Expired", message);

    /// <summary>Returns the Status object, with its fields in the same order as kube-apiserver.</summary>
    public JsonObject ToJson()
    {
        var metadata = new JsonObject();
        if (ContinueToken is not null)
            metadata["continue"] = ContinueToken;
        var status = new JsonObject
        {
            ["kind"] = "Status", ["apiVersion"] = "v1", ["metadata"] = metadata, ["status"] = "Failure",
            ["message"] = Message,
        };
        if (Reason.Length > 0)
            status["reason"] = Reason;
        if (Details is not null)
            status["details"] = Details.ToJson();
        status["code"] = Code;
        return status;
    }

    private static ApiFailure Conflict(string subject, string detail, FailureDetails details) =>
        new ApiFailure(
            409, "Conflict", $"Operation cannot be fulfilled on {subject} \"{details.Name}\": {detail}", details);

    private static FailureDetails CreateDetails(ServedKind kind, string name) => new(name, kind.Group, kind.Plural);

    // Like kube-apiserver, list identical causes only once in the message.
    private static ApiFailure Invalid(string subject, FailureDetails details)
    {
        var texts = details.Causes.Select(cause => cause.ToString()).Distinct().ToList();
        var text = texts.Count == 1 ? texts[0] : $"[{string.Join(", ", texts)}]";
        return new ApiFailure(422, "Invalid", $"{subject} \"{details.Name}\" is invalid: {text}", details);
    }
}

/// <summary>The result of an operation: either a value or an API error.</summary>
internal readonly record struct ApiOutcome<T>(T? Value, ApiFailure? Failure)
    where T : class
{
    public static implicit operator ApiOutcome<T>(T value) => new ApiOutcome<T>(value, null);

    public static implicit operator ApiOutcome<T>(ApiFailure failure) => new ApiOutcome<T>(null, failure);

    /// <summary>Returns <c>true</c> with the value on success, or <c>false</c> with the error on failure.</summary>
    public bool TryGetValue([NotNullWhen(true)] out T? value, [NotNullWhen(false)] out ApiFailure? failure)
    {
        value = Value;
        failure = Failure;
        return value is not null;
    }
}
