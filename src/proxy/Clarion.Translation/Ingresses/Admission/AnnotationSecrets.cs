using Clarion.Api.Meta;
using Clarion.Routing.Distribution;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Backends;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Inputs;
using Clarion.Translation.Policies.Reading;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>
/// Reads the Secrets that the annotations of an Ingress name. Each lookup makes the controller track a Secret, so an
/// instance is created only for an Ingress that is admitted.
/// </summary>
internal sealed class AnnotationSecrets
{
    /// <summary>The limit on a Secret's content, in characters.</summary>
    public const int MaxSize = 64 * 1024;

    private const string CaKey = "ca.crt";
    private const string RevocationListKey = "ca.crl";

    private readonly TrackedObjects objects;
    private readonly Func<PolicyContext> createContext;

    public AnnotationSecrets(
        NginxSettings settings, ObjectMeta metadata, TrackedObjects objects, BackendResolver resolver)
    {
        this.objects = objects;
        createContext = () => new PolicyContext(IngressNames.Kind, metadata, objects, resolver);
        if (settings.BasicAuth is { } auth)
            BasicAuth = Read("auth-secret", auth.Secret, secret => ReadUsers(auth, secret));
        if (settings.ClientValidation is { } clients)
            ClientValidation = Read("auth-tls-secret", clients.Secret, secret => ReadClientCa(clients, secret));
        if (settings.Backend.Tls is not { } tls)
            return;

        // Without verification, the Secret supplies only a client certificate.
        var withSecret = Read(
            "proxy-ssl-secret", tls.Secret, secret => ReadBackendTls(tls, secret, metadata.Key), tls.IsVerified);
        BackendTls = withSecret ?? CreateBackendTls(tls, caCertificates: null);
    }

    /// <summary>Whether all required Secrets are usable. Otherwise the Ingress must fail closed.</summary>
    public bool AreUsable { get; private set; } = true;

    public List<Diagnostic> Errors { get; } = [];

    public BasicAuthRule? BasicAuth { get; }

    public ClientValidation? ClientValidation { get; }

    /// <summary>The <c>proxy-ssl-*</c> settings. The hostname is empty unless an annotation sets it.</summary>
    public BackendTlsSettings? BackendTls { get; }

    /// <summary>The part with the certificate that <see cref="BackendTls"/> names, or null.</summary>
    public SnapshotPart? BackendCertificate { get; private set; }

    private static BasicAuthRule ReadUsers(NginxBasicAuth auth, NamedSecret secret) => new(
        auth.Realm,
        auth.IsUserMap
            ? HtpasswdReader.ReadMap(secret.Context, secret.Key, secret.Content)
            : HtpasswdReader.Read(secret.Context, secret.Key, secret.Field));

    /// <returns>The result, or null if the Secret is unusable.</returns>
    private T? Read<T>(string annotation, ObjectKey key, Func<NamedSecret, T> read, bool isRequired = true)
        where T : class
    {
        var context = createContext();
        var field = $"annotation {NginxAnnotations.Prefix}{annotation}";
        var content = context.ReadSecretContent(key, field);
        if (content.Size > MaxSize)
        {
            context.RejectReference(
                $"Secret {key} in {field} has {content.Size} bytes.", $"Use a Secret with at most {MaxSize} bytes.");
        }

        var result = context.Errors.Count == 0 ? read(new NamedSecret(context, key, field, content)) : null;
        if (context.Errors.Count == 0)
        {
            Errors.AddRange(
                context.Warnings.Select(warning => warning.AtAnnotation(NginxAnnotations.Prefix + annotation)));
            return result;
        }

        AreUsable &= !isRequired;

        // A pending Secret is loaded within moments, so it is not worth an Event.
        if (content != ObjectContent.Pending)
        {
            Errors.AddRange(context.Errors.Select(error => error.AtAnnotation(NginxAnnotations.Prefix + annotation))
                .Select(error => isRequired ? IngressErrors.AddDenial(error) : error.AsIgnored("the Secret")));
        }

        return null;
    }

    /// <summary>Rejects a revocation list, because the proxy would accept the certificates on it.</summary>
    private ClientValidation ReadClientCa(NginxClientValidation clients, NamedSecret secret)
    {
        if (secret.Content.Entries?.GetValueOrDefault(RevocationListKey) is { Length: > 0 })
        {
            secret.Context.RejectReference(
                $"Secret {secret.Key} has a revocation list in key {RevocationListKey}, which Clarion cannot enforce.",
                "Exclude the revoked clients with a new CA or with auth-tls-match-cn, and then remove the key.");
        }

        return clients.ToSnapshot(ReadCa(secret));
    }

    private string ReadCa(NamedSecret secret)
    {
        if (secret.Context.ReadSecret(secret.Key, secret.Field, CaKey) is not { } text)
            return "";
        var (pem, problem) = objects.ParseCaBundle(text);
        if (problem is not null)
            secret.Reject(problem);
        return pem ?? "";
    }

    private BackendTlsSettings ReadBackendTls(NginxBackendTls tls, NamedSecret secret, ObjectKey ingress)
    {
        if (secret.Content.Entries?.ContainsKey("tls.key") == true)
        {
            var parsed = objects.ParseCertificate(secret.Content);
            if (parsed.Certificate is { IsEd25519: false } certificate)
            {
                var key = new PartKey(PartKind.Certificate, $"{IngressNames.GetName(ingress)}/proxy-ssl-secret");
                BackendCertificate = new SnapshotPart(key, Certificate: certificate);
            }
            else
            {
                secret.Reject(parsed.Problem ?? PemProblem.Ed25519ForBackend);
            }
        }

        return CreateBackendTls(tls, tls.IsVerified ? ReadCa(secret) : null);
    }

    private BackendTlsSettings CreateBackendTls(NginxBackendTls tls, string? caCertificates) =>
        new BackendTlsSettings(tls.Hostname ?? "", caCertificates, IsVerified: tls.IsVerified)
        {
            ClientCertificate = BackendCertificate?.Key.Name,
            MinVersion = tls.MinVersion,
            CipherSuites = tls.CipherSuites,
            MaxIntermediates = tls.MaxIntermediates,
        };

    private sealed record NamedSecret(PolicyContext Context, ObjectKey Key, string Field, ObjectContent Content)
    {
        public void Reject(PemProblem problem) => Context.RejectReference(problem.Describe("Secret", Key), problem.Fix);
    }
}
