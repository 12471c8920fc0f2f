using System.Collections.Concurrent;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.GatewayController;
using Clarion.Kubernetes.Client;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;

namespace Clarion.Inspection;

/// <summary>
/// Reads the Secrets and ConfigMaps that served Ingresses and policies name, one request for each. An object that
/// cannot be read is assumed to be valid, and is listed as not checked.
/// </summary>
internal sealed class ContentReader(ClusterSession session, CancellationToken cancellationToken)
{
    /// <summary>The limit for the objects of one kind, which bounds the requests and the dashboard's watches.</summary>
    public const int MaxObjects = 100;

    /// <summary>The number of names in the message about the objects that were not checked.</summary>
    private const int MaxNamesShown = 3;

    private readonly ConcurrentDictionary<ObjectKey, ObjectContent> secretContents = new();
    private readonly ConcurrentDictionary<ObjectKey, ObjectContent> configMapContents = new();
    private readonly List<string> readErrors = [];

    /// <summary>The certificate that stands for the content of a Secret that was not read.</summary>
    public static TlsCertificate PlaceholderCertificate { get; } = new("", "");

    /// <summary>Translates the objects, and does so again if the translation needs any content.</summary>
    /// <param name="checksCertificates">Selects the Ingresses whose TLS Secrets are read.</param>
    public async Task<GatewayView> CreateViewAsync(
        GatewayObjects objects, IReadOnlyList<ComponentPod>? pods, Func<Ingress, bool> checksCertificates)
    {
        objects = objects with
        {
            FindSecretContent = key => secretContents.GetOrAdd(key, ObjectContent.Unknown),
            FindConfigMapContent = key => configMapContents.GetOrAdd(key, ObjectContent.Unknown),
        };
        var view = GatewayView.Create(objects, pods, []);
        var tlsKeys = GetTlsSecretKeys(view, checksCertificates).ToList();
        if (secretContents.IsEmpty && configMapContents.IsEmpty && tlsKeys.Count == 0)
            return view;

        // If the limit is reached, the namespaces of the selected Ingresses come first.
        var namespaces = view.Ingresses.Where(result => checksCertificates(result.Ingress))
            .Select(result => result.Ingress.Metadata.Key.Namespace).ToHashSet();
        var secrets = await ReadAllAsync(
            Kinds.Secret,
            secretContents.Keys.Order().Union(tlsKeys).OrderByDescending(key => namespaces.Contains(key.Namespace)));
        foreach (var (key, secret) in secrets)
            secretContents[key] = secret is null ? ObjectContent.NotFound : ObjectContent.FromSecret(secret);
        foreach (var (key, map) in await ReadAllAsync(Kinds.ConfigMap, configMapContents.Keys.Order()))
            configMapContents[key] = map is null ? ObjectContent.NotFound : ObjectContent.FromConfigMap(map);
        var certificates = tlsKeys.Where(secrets.ContainsKey).ToDictionary(
            key => key, key => secrets[key] is { } secret ? CertificateReader.Read(secret) : null);
        var references = objects with
        {
            FindCertificate = key => certificates.GetValueOrDefault(key, PlaceholderCertificate),
            TlsSecretExists = key => secrets.GetValueOrDefault(key) is not null,
        };

        // Only Ingresses accept Secrets of other types.
        objects = objects with
        {
            Ingress = objects.Ingress with { References = references },
            FindCertificate = key =>
                certificates.ContainsKey(key) && !IsTlsSecret(secrets[key]) ? null : references.FindCertificate(key),
            TlsSecretExists = key => IsTlsSecret(secrets.GetValueOrDefault(key)),
        };
        return GatewayView.Create(objects, pods, readErrors);
    }

    private static bool IsTlsSecret(Secret? secret) => secret?.Type == "kubernetes.io/tls";

    /// <summary>Returns the TLS Secrets of the selected Ingresses, after the default certificates.</summary>
    private static IEnumerable<ObjectKey> GetTlsSecretKeys(GatewayView view, Func<Ingress, bool> checksCertificates)
    {
        var results = view.Ingresses.Where(result => checksCertificates(result.Ingress)).ToList();
        var defaults =
            from className in results.Select(result => result.ClassName).Distinct()
            let annotations = view.Translation.Ingresses.Classes[className].Service.Class.Metadata.Annotations
            let parts = annotations?.GetValueOrDefault(IngressClassAnnotations.DefaultCertificate)?.Split('/')
            where parts is [{ Length: > 0 }, { Length: > 0 }]
            select new ObjectKey(parts[0], parts[1]);
        return defaults.Union(
            from result in results
            from entry in result.Ingress.Spec.Tls
            where !string.IsNullOrEmpty(entry.SecretName)
            select new ObjectKey(result.Ingress.Metadata.Key.Namespace, entry.SecretName!));
    }

    /// <returns>An entry for each object that was checked. Its value is null if the object does not exist.</returns>
    private async Task<IReadOnlyDictionary<ObjectKey, T?>> ReadAllAsync<T>(
        ObjectKind<T> kind, IEnumerable<ObjectKey> keys)
        where T : class, IObject
    {
        var allKeys = keys.ToList();
        var found = new ConcurrentDictionary<ObjectKey, T?>();
        var errors = await Task.WhenAll(allKeys.Take(MaxObjects).GroupBy(key => key.Namespace)
            .Select(namespaceKeys => ReadNamespaceAsync(kind, namespaceKeys, found)));
        if (errors.OfType<ApiError>().FirstOrDefault() is { } error)
            RecordUnchecked(kind.Kind, allKeys.Take(MaxObjects).Where(key => !found.ContainsKey(key)), error.Message);
        RecordUnchecked(
            kind.Kind, allKeys.Skip(MaxObjects),
            $"a command reads at most {MaxObjects}; run clarion explain ingress/NAME to check one Ingress");
        return found;
    }

    /// <summary>Reads objects until the first error, which would normally repeat in the same namespace.</summary>
    private async Task<ApiError?> ReadNamespaceAsync<T>(
        ObjectKind<T> kind, IEnumerable<ObjectKey> keys, ConcurrentDictionary<ObjectKey, T?> found)
        where T : class, IObject
    {
        foreach (var key in keys)
        {
            // A tenant chooses the name, and a name with selector syntax would make the request invalid.
            if (Schemas.StringFormats.Validate("dns1123Subdomain", key.Name).Any())
            {
                found[key] = null;
                continue;
            }

            var query = new ListQuery(key.Namespace, null, $"metadata.name={key.Name}");
            if (!(await session.ListAsync(kind, query, cancellationToken)).TryGet(out var list, out var error))
                return error;
            found[key] = list.Items is [var item] ? item : null;
        }

        return null;
    }

    private void RecordUnchecked(string kind, IEnumerable<ObjectKey> keys, string cause)
    {
        var names = keys.ToList();
        if (names.Count == 0)
            return;
        var more = names.Count > MaxNamesShown ? $" and {names.Count - MaxNamesShown} more" : "";
        var verb = names.Count == 1 ? "was" : "were";
        readErrors.Add($"{kind} {string.Join(", ", names.Take(MaxNamesShown))}{more} {verb} not checked: {cause}");
    }
}
