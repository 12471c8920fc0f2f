using Clarion.Api.Gateways;
using Clarion.Api.Meta;
using Clarion.Api.Policies;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Policies.Reading;

/// <summary>
/// Resolves the references of one object that is translated into a <see cref="ProxyPolicy"/>, and collects
/// its errors and backends. A method that fails records the error, so a caller checks <see cref="Errors"/> only once.
/// </summary>
/// <remarks>
/// Each <c>field</c> parameter is the location of a value for messages, such as <c>spec.jwt.issuer</c> or
/// <c>annotation NAME</c>.
/// </remarks>
/// <param name="kind">The object's kind, such as <c>TrafficPolicy</c>.</param>
internal sealed class PolicyContext(string kind, ObjectMeta metadata, TrackedObjects objects, BackendResolver resolver)
{
    /// <summary>The limit for one entry of a Secret or ConfigMap, in characters. Each policy has a copy.</summary>
    public const int MaxEntryLength = 256 * 1024;

    private readonly List<Diagnostic> valueErrors = [];
    private readonly List<Diagnostic> referenceErrors = [];
    private readonly List<Diagnostic> ignoredReferences = [];
    private readonly List<Diagnostic> warnings = [];
    private readonly List<Backend> backends = [];

    public (string Kind, string Namespace) Owner => (kind, metadata.Key.Namespace);

    public TrackedObjects Objects => objects;

    public ControlPlane ControlPlane => resolver.ControlPlane;

    /// <summary>The backends that <see cref="ResolveBackend"/> has returned.</summary>
    public IReadOnlyList<Backend> Backends => backends;

    /// <summary>The errors of the values, followed by <see cref="ReferenceErrors"/>.</summary>
    public IReadOnlyList<Diagnostic> Errors => [.. valueErrors, .. referenceErrors];

    /// <summary>The errors of the references that cannot be resolved.</summary>
    public IReadOnlyList<Diagnostic> ReferenceErrors => referenceErrors;

    /// <summary>The errors of the references in optional fields. They are not in <see cref="Errors"/>.</summary>
    public IReadOnlyList<Diagnostic> IgnoredReferences => ignoredReferences;

    /// <summary>The problems of the referenced Secrets that are used nevertheless.</summary>
    public IReadOnlyList<Diagnostic> Warnings => warnings;

    /// <summary>Reads a field that controls no access, so that an unresolved reference disables nothing else.</summary>
    /// <returns>The value, or null if one of its references cannot be resolved.</returns>
    public T? ReadOptional<T>(string field, Func<T?> read)
        where T : class
    {
        var start = referenceErrors.Count;
        var value = read();
        var errors = referenceErrors[start..];
        referenceErrors.RemoveRange(start, errors.Count);
        ignoredReferences.AddRange(errors.Select(error => error.AsIgnored(field).AtField(field)));
        return errors.Count == 0 ? value : null;
    }

    /// <param name="predicate">The rest of a sentence about the field, without a period.</param>
    public void Reject(string field, string predicate, string remedy) => valueErrors.Add(
        RoutingReason.Invalid.ToDiagnostic($"In {kind} {metadata.Key}, {field} {predicate}.", remedy)
            .AtField(field));

    public void RejectValue(string field, string value, string remedy) =>
        Reject(field, $"has the invalid value {UserText.Quote(value)}", remedy);

    /// <summary>Rejects a URL or a path, and omits its credentials.</summary>
    public void RejectUrl(string field, string url, string remedy) =>
        RejectValue(field, UrlCredentials.Remove(url), remedy);

    /// <summary>Records that a referenced Secret or ConfigMap is unusable.</summary>
    public void RejectReference(string detail, string remedy) =>
        referenceErrors.Add(RoutingReason.InvalidReference.ToDiagnostic(detail, remedy));

    public void Warn(Diagnostic warning) => warnings.Add(warning);

    public ObjectKey GetKey(string? ns, string name) => new(ns ?? metadata.Key.Namespace, name);

    /// <summary>Returns a backend that has a name, or null after an error.</summary>
    public Backend? ResolveBackend(BackendReference reference, string field)
    {
        var (backend, error) = resolver.Resolve(kind, metadata, reference, field);
        if (backend?.Name is not null)
        {
            backends.Add(backend);
            return backend;
        }

        error ??= RoutingReason.NoValidCACertificate.ToDiagnostic(
            $"Service {GetKey(reference.Namespace, reference.Name)} in {field} has an unusable BackendTLSPolicy.",
            "Correct the BackendTLSPolicy.");
        referenceErrors.Add(error.AtField(field));
        return null;
    }

    /// <summary>Returns the certificate in a TLS Secret, or null after an error.</summary>
    public ListenerCertificate? ResolveCertificate(PolicySecretReference secret, string field)
    {
        var reference = new SecretObjectReference(secret.Name, Namespace: secret.Namespace);
        var (certificate, error) =
            ListenerCertificate.Resolve(Owner, reference, field, RoutingReason.InvalidCertificateRef, objects);
        if (error is not null)
            (certificate is null ? referenceErrors : warnings).Add(error.AtField(field));
        return certificate;
    }

    /// <summary>Returns the first of several entries that a Secret has.</summary>
    /// <returns>The text, or null after an error or if the content is <see cref="ObjectContent.Unknown"/>.</returns>
    public string? ReadSecret(ObjectKey key, string field, params string[] entryKeys) =>
        ReadEntry("Secret", key, field, entryKeys);

    /// <summary>Returns a whole Secret, and records an error if it is not available.</summary>
    public ObjectContent ReadSecretContent(ObjectKey key, string field)
    {
        var content = Find("Secret", key).Content;
        if (content.Entries is null)
            ReadEntry("Secret", key, field, []);
        return content;
    }

    /// <returns>The text, or null after an error or if the content is <see cref="ObjectContent.Unknown"/>.</returns>
    public string? ReadConfigMap(PolicyConfigMapReference reference, string field) =>
        ReadEntry("ConfigMap", GetKey(reference.Namespace, reference.Name), field, [reference.Key]);

    /// <summary>The name becomes part of an API request, so it must be a DNS subdomain (RFC 1123).</summary>
    private static bool IsObjectName(string name) =>
        DnsName.HasValidCharacters(name) && char.IsAsciiLetterOrDigit(name[0]);

    /// <summary>Looks up an object, but only if the owner may reference it.</summary>
    private (ObjectContent Content, Diagnostic? Error) Find(string targetKind, ObjectKey key)
    {
        if (ReferenceGrantValidator.Validate(objects, Owner, targetKind, key) is { } error)
            return (ObjectContent.NotFound, error);
        if (!IsObjectName(key.Name))
            return (ObjectContent.NotFound, null);
        return (targetKind == "Secret" ? objects.FindSecretContent(key) : objects.FindConfigMapContent(key), null);
    }

    private string? ReadEntry(string targetKind, ObjectKey key, string field, string[] entryKeys)
    {
        var (content, grantError) = Find(targetKind, key);
        var subject = $"{targetKind} {key}";
        if (grantError is not null)
        {
            referenceErrors.Add(grantError.AtField(field));
        }
        else if (content.Entries is { } entries)
        {
            var entryKey = Array.Find(entryKeys, entries.ContainsKey);
            var keys = string.Join(" or ", entryKeys.Select(UserText.Quote));
            if (entryKey is null)
                RejectReference($"{subject} has no key {keys}.", $"Add the key or correct {field}.");
            else if (entries[entryKey].Length is > MaxEntryLength and var length)
                RejectReference($"{subject} has {length} characters in {field}.", $"Use at most {MaxEntryLength}.");
            else
                return entries[entryKey];
        }
        else if (content.Error is { } error)
        {
            RejectReference($"Cannot read {subject}: {error.TrimEnd('.')}.", $"Resolve that error or correct {field}.");
        }
        else if (content == ObjectContent.Pending)
        {
            RejectReference($"{subject} has not been loaded yet.", "Wait a few seconds.");
        }
        else if (content == ObjectContent.NotFound)
        {
            RejectReference($"{subject} not found.", $"Create the {targetKind} or correct {field}.");
        }

        return null;
    }
}
