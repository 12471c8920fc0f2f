using Microsoft.AspNetCore.Http;

namespace Clarion.EmbeddedApiServer.Access;

/// <summary>A fixed set of permissions that replaces RBAC. <see cref="RoleAuthorizer"/> contains the rules.</summary>
internal enum ApiUserRole
{
    /// <summary>Can only access the health and version endpoints.</summary>
    Anonymous,

    /// <summary>Can use discovery and the self-subject reviews.</summary>
    Guest,

    /// <summary>Can read everything except Secrets.</summary>
    Viewer,

    /// <summary>Can read everything, and write statuses, Events and Leases.</summary>
    Speaker,

    /// <summary>Has the permissions of the speaker and can also create Secrets.</summary>
    Controller,

    /// <summary>Has all permissions.</summary>
    Admin,
}

/// <summary>The identity that a request runs as.</summary>
/// <param name="Name">The Kubernetes user name, for example <c>system:serviceaccount:NAMESPACE:NAME</c>.</param>
internal sealed record ApiUser(string Name, string Uid, IReadOnlyList<string> Groups, ApiUserRole Role)
{
    /// <summary>
    /// The namespace of Clarion's service accounts. Accounts with the same names in other namespaces get no additional
    /// permissions.
    /// </summary>
    public const string ClarionNamespace = "metallb-system";

    public static readonly ApiUser Anonymous =
        new("system:anonymous", "", ["system:unauthenticated"], ApiUserRole.Anonymous);

    public static readonly ApiUser Admin = new("admin", "", [MastersGroup, AuthenticatedGroup], ApiUserRole.Admin);

    private const string MastersGroup = "system:masters";
    private const string AuthenticatedGroup = "system:authenticated";

    public static ApiUser FromServiceAccount(string @namespace, string name, string uid = "") => new(
        $"system:serviceaccount:{@namespace}:{name}",
        uid,
        ["system:serviceaccounts", $"system:serviceaccounts:{@namespace}", AuthenticatedGroup],
        GetServiceAccountRole(@namespace, name));

    /// <summary>
    /// Creates the user for a user name. The result is a service account, an administrator if the groups include
    /// <c>system:masters</c>, or otherwise a guest.
    /// </summary>
    public static ApiUser FromName(string name, IEnumerable<string?> groups)
    {
        if (name.Split(':') is ["system", "serviceaccount", var @namespace, var account])
            return FromServiceAccount(@namespace, account);
        string[] allGroups = [.. groups.OfType<string>(), AuthenticatedGroup];
        return new ApiUser(
            name, "", allGroups, allGroups.Contains(MastersGroup) ? ApiUserRole.Admin : ApiUserRole.Guest);
    }

    private static ApiUserRole GetServiceAccountRole(string @namespace, string account) => (@namespace, account) switch
    {
        (ClarionNamespace, "controller") => ApiUserRole.Controller,
        (ClarionNamespace, "speaker") => ApiUserRole.Speaker,
        _ => ApiUserRole.Viewer,
    };

    /// <summary>
    /// Returns the effective user of a request. Only administrators can impersonate other users (<c>kubectl --as</c>).
    /// </summary>
    public static ApiOutcome<ApiUser> ResolveImpersonation(ApiUser sender, IHeaderDictionary headers)
    {
        if (!headers.Keys.Any(name => name.StartsWith("Impersonate-", StringComparison.OrdinalIgnoreCase)))
            return sender;
        var name = headers["Impersonate-User"].ToString();
        if (name.Length == 0)
            return ApiFailure.Internal("requested impersonation of groups or others without impersonating a user");
        return sender.Role == ApiUserRole.Admin
            ? FromName(name, headers["Impersonate-Group"])
            : CreateImpersonationFailure(sender, name);
    }

    private static ApiFailure CreateImpersonationFailure(ApiUser sender, string name) => new(
        403, "Forbidden",
        $"users \"{name}\" is forbidden: User \"{sender.Name}\" cannot impersonate resource \"users\" in API group "
        + "\"\" at the cluster scope",
        new FailureDetails(name, "", "users"));
}

/// <summary>
/// Authorizes requests by role. Clarion's components can read everything, and can write the resources that they use to
/// report their state.
/// </summary>
internal static class RoleAuthorizer
{
    private static readonly string[] ReadVerbs = ["get", "list", "watch"];

    // Self-subject reviews only return information and store nothing.
    private static readonly string[] SelfReviewResources =
        ["selfsubjectaccessreviews", "selfsubjectrulesreviews", "selfsubjectreviews"];

    private static readonly string[] ReportingResources =
        ["events", "leases", "servicel2statuses", "servicebgpstatuses", "configurationstates", "speakerreports"];

    /// <summary>Returns whether a role permits a verb on a resource.</summary>
    /// <param name="resource">The plural resource name, optionally followed by a slash and a subresource.</param>
    public static bool IsAllowed(ApiUserRole role, string verb, string resource) => role switch
    {
        ApiUserRole.Admin => true,
        ApiUserRole.Anonymous => false,
        _ when SelfReviewResources.Contains(resource) => verb == "create",
        ApiUserRole.Guest => false,
        // The controller creates the Secret with the key that authenticates gossip messages.
        ApiUserRole.Controller when (verb, resource) == ("create", "secrets") => true,
        ApiUserRole.Viewer => ReadVerbs.Contains(verb) && resource != "secrets" && !IsProxy(resource),
        _ => IsAllowedForComponent(verb, resource),
    };

    private static bool IsAllowedForComponent(string verb, string resource) => resource switch
    {
        _ when IsProxy(resource) => false,
        _ when ReadVerbs.Contains(verb) => true,
        _ when resource.EndsWith("/status", StringComparison.Ordinal) => verb is "patch" or "update",
        "tokenreviews" or "subjectaccessreviews" => verb == "create",
        _ => ReportingResources.Contains(resource),
    };

    private static bool IsProxy(string resource) => resource.EndsWith("/proxy", StringComparison.Ordinal);
}
