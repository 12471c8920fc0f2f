using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Access;
using Clarion.EmbeddedApiServer.Http;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.EmbeddedApiServer.Storage;
using Clarion.EmbeddedApiServer.Writes;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Reviews;

/// <summary>Handles token, identity and access reviews, and issues service account tokens.</summary>
internal sealed class ReviewHandler(ObjectStore store, TokenTable tokens)
{
    private const int DefaultExpirationSeconds = 3600;

    // The minimum token lifetime in kube-apiserver.
    private const int MinExpirationSeconds = 600;

    private static readonly ServedKind TokenRequest = new(
        "authentication.k8s.io", "v1", "TokenRequest", "tokenrequests");

    /// <summary>Handles a POST to a review resource. The review is evaluated and returned, but not stored.</summary>
    public async Task<ApiFailure?> ReviewAsync(ResourceRequest apiRequest)
    {
        if (!(await ReadBodyAsync(apiRequest, apiRequest.Kind)).TryGetValue(out var review, out var failure))
            return failure;
        var spec = review.GetObject("spec");
        review["status"] = apiRequest.Kind.Kind switch
        {
            "TokenReview" => ReviewToken(spec),
            "SelfSubjectReview" => new JsonObject() { ["userInfo"] = CreateUserInfo(apiRequest.User) },
            "SelfSubjectAccessReview" => ReviewAccess(apiRequest.User, spec),
            "SubjectAccessReview" => ReviewAccess(
                ApiUser.FromName(spec.GetStringOrEmpty("user"), spec.GetArray("groups").EnumerateStrings()), spec),
            _ => ReviewRules(apiRequest.User),
        };
        review.GetOrAddMetadata()["creationTimestamp"] = null;
        await ApiResponses.WriteJsonAsync(apiRequest.Context, 201, review);
        return null;
    }

    /// <summary>Handles <c>POST serviceaccounts/NAME/token</c> (TokenRequest).</summary>
    public async Task<ApiFailure?> IssueTokenAsync(ResourceRequest apiRequest)
    {
        if (!(await ReadBodyAsync(apiRequest, TokenRequest)).TryGetValue(out var tokenRequest, out var failure))
            return failure;
        if (store.Find(apiRequest.Kind, apiRequest.Namespace, apiRequest.Name) is not { } account)
            return ApiFailure.NotFound(apiRequest.Kind, apiRequest.Name);
        var spec = tokenRequest.GetOrAddObject("spec");
        if (spec.GetArray("audiences") is not { Count: > 0 })
            spec["audiences"] = new JsonArray(TokenTable.ApiServerAudience);
        var seconds = spec.GetInt64("expirationSeconds") ?? DefaultExpirationSeconds;
        if (seconds is < MinExpirationSeconds or > uint.MaxValue)
        {
            return ApiFailure.Invalid(TokenRequest, "", new FieldFailure(
                "FieldValueInvalid", $"Invalid value: {seconds}: may not specify a duration less than 10 minutes",
                "spec.expirationSeconds"));
        }

        spec["expirationSeconds"] = seconds;
        var user = ApiUser.FromServiceAccount(apiRequest.Namespace, apiRequest.Name, account.Metadata.Uid);
        var (token, expiresAt) = tokens.Issue(
            user, [.. spec.GetArray("audiences").EnumerateStrings()], TimeSpan.FromSeconds(seconds));
        var metadata = tokenRequest.GetOrAddMetadata();
        metadata["name"] = apiRequest.Name;
        metadata["namespace"] = apiRequest.Namespace;
        tokenRequest["status"] = new JsonObject
        {
            ["token"] = token, ["expirationTimestamp"] = SystemMetadata.FormatTime(expiresAt),
        };
        await ApiResponses.WriteJsonAsync(apiRequest.Context, 201, tokenRequest);
        return null;
    }

    private static async Task<ApiOutcome<JsonObject>> ReadBodyAsync(ResourceRequest apiRequest, ServedKind kind)
    {
        if (!(await BodyReader.ReadObjectAsync(apiRequest, kind)).TryGetValue(out var body, out var failure))
            return failure;
        var value = (JsonObject)body.Value!;
        return TypeMetaValidator.Validate(kind, value) is { } error ? error : value;
    }

    private JsonObject ReviewToken(JsonObject? spec)
    {
        string[] audiences =
            [.. spec.GetArray("audiences").EnumerateStrings().DefaultIfEmpty(TokenTable.ApiServerAudience)];
        if (tokens.Find(spec.GetStringOrEmpty("token"), audiences) is not var (user, matchingAudiences))
            return new JsonObject() { ["user"] = new JsonObject(), ["error"] = "invalid bearer token" };
        return new JsonObject
        {
            ["authenticated"] = true, ["user"] = CreateUserInfo(user), ["audiences"] = matchingAudiences.ToJson(),
        };
    }

    private static JsonObject ReviewAccess(ApiUser user, JsonObject? spec)
    {
        if (spec.GetObject("resourceAttributes") is not { } attributes)
            return new JsonObject() { ["allowed"] = user.Role is not (ApiUserRole.Anonymous or ApiUserRole.Guest) };
        var resource = attributes.GetString("subresource") is { } subresource
            ? $"{attributes.GetStringOrEmpty("resource")}/{subresource}"
            : attributes.GetStringOrEmpty("resource");
        var isAllowed = RoleAuthorizer.IsAllowed(user.Role, attributes.GetStringOrEmpty("verb"), resource);
        return new JsonObject { ["allowed"] = isAllowed };
    }

    private static JsonObject ReviewRules(ApiUser user)
    {
        var rules =
            from kind in ServedKinds.All
            let verbs = kind.Verbs.Where(verb => RoleAuthorizer.IsAllowed(user.Role, verb, kind.Plural)).ToList()
            where verbs.Count > 0
            select new JsonObject
            {
                ["verbs"] = verbs.ToJson(),
                ["apiGroups"] = new JsonArray(kind.Group),
                ["resources"] = new JsonArray(kind.Plural),
            };
        return new JsonObject()
        {
            ["resourceRules"] = new JsonArray([.. rules]),
            ["nonResourceRules"] = new JsonArray(),
            ["incomplete"] = false,
        };
    }

    private static JsonObject CreateUserInfo(ApiUser user)
    {
        var info = new JsonObject { ["username"] = user.Name, ["groups"] = user.Groups.ToJson() };
        if (user.Uid.Length > 0)
            info["uid"] = user.Uid;
        return info;
    }
}
