using Clarion.Api.Meta;
using Clarion.Migration;
using Clarion.Schemas;
using Clarion.Translation.Reasons;

namespace Clarion.Inspection;

/// <summary>A certificate that cert-manager is asked to issue, and whose Secret is not usable yet.</summary>
/// <param name="Name">The name of the Certificate, or null if only an annotation requests one.</param>
/// <param name="Status">The message of the Certificate's condition Ready, or null.</param>
internal sealed record PendingCertificate(string? Name, string? Status)
{
    /// <summary>The number of namespaces whose Certificates are listed. Each one takes a request.</summary>
    private const int MaxNamespaces = 8;

    private const int MaxStatusLength = 200;

    private static readonly SourceResource Certificates = new("cert-manager.io", "Certificate", "certificates", "v1");

    /// <summary>The annotations for which cert-manager creates the Certificates of an Ingress or a Gateway.</summary>
    private static readonly string[] IssuerAnnotations = ["cert-manager.io/issuer", "cert-manager.io/cluster-issuer"];

    /// <summary>Returns the pending certificate of each Secret. It sends no request if no Secret is missing.</summary>
    /// <remarks>If the user may not list Certificates, only the annotations count.</remarks>
    public static async Task<Dictionary<ObjectId, PendingCertificate>> ReadAsync(
        ClusterSession session, GatewayView view, CancellationToken cancellationToken)
    {
        var usersBySecret = FindUnusableSecrets(view);
        var pending = new Dictionary<ObjectId, PendingCertificate>();
        if (usersBySecret.Count == 0)
            return pending;

        var annotated = FindAnnotated(view).ToHashSet();
        foreach (var users in usersBySecret.Where(users => users.Any(annotated.Contains)))
            pending[users.Key] = new PendingCertificate(Name: null, Status: null);

        var namespaces = usersBySecret.Select(users => users.Key.Namespace).Distinct().Take(MaxNamespaces);
        var lists = await Task.WhenAll(namespaces.Select(
            ns => SourceLister.ListAsync(session, Certificates with { Namespace = ns }, cancellationToken)));
        foreach (var certificate in lists.SelectMany(list => list.Objects))
        {
            var secret = new ObjectId("Secret", certificate.Namespace, certificate.Spec.GetString("secretName") ?? "");
            var ready = certificate.Json.GetObject("status").GetArray("conditions").EnumerateObjects()
                .FirstOrDefault(condition => condition.GetString("type") == "Ready");
            if (ready.GetString("status") == "True")
                pending.Remove(secret);
            else if (usersBySecret.Contains(secret))
                pending[secret] = new PendingCertificate(certificate.Name, Shorten(ready.GetString("message")));
        }

        return pending;
    }

    /// <summary>Returns the objects that refer to each TLS Secret from which no certificate is served.</summary>
    private static ILookup<ObjectId, ObjectId> FindUnusableSecrets(GatewayView view)
    {
        var served = (view.Served.View?.Certificates.Values ?? []).Select(summary => summary.Secret).ToHashSet();
        var references =
            from item in view.Served.View?.Objects ?? []
            from problem in item.Problems
            where problem is { Code: nameof(RoutingReason.InvalidCertificateRef), Related.Kind: "Secret" }
            where !served.Contains($"{problem.Related.Namespace}/{problem.Related.Name}")
            select (Secret: problem.Related, User: item.Id);
        return references.ToLookup(entry => entry.Secret, entry => entry.User);
    }

    private static IEnumerable<ObjectId> FindAnnotated(GatewayView view)
    {
        return Find("Ingress", view.AllIngresses).Concat(Find("Gateway", view.Gateways))
            .Concat(Find("ListenerSet", view.ListenerSets));

        static IEnumerable<ObjectId> Find(string kind, IEnumerable<IObject> objects) =>
            from item in objects
            where item.Metadata.Annotations is { } annotations && (IssuerAnnotations.Any(annotations.ContainsKey)
                || annotations.GetValueOrDefault("kubernetes.io/tls-acme") == "true")
            select item.Metadata.Key.ToObjectId(kind);
    }

    private static string? Shorten(string? text) => text?[..Math.Min(text.Length, MaxStatusLength)];
}
