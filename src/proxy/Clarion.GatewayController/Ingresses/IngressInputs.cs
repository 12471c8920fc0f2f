using System.Runtime.CompilerServices;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Kubernetes.Informers;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Inputs;

namespace Clarion.GatewayController.Ingresses;

/// <summary>
/// Provides the Ingresses to the translation. It tracks their Services and Secrets separately from those of Gateways
/// and routes, so that a new Service or a changed Secret needs no full translation. One loop owns an instance.
/// </summary>
internal sealed class IngressInputs(GatewayInformers informers)
{
    private readonly TrackedInput<Service> services = new(informers.Services, InputReader.IsEquivalent);
    private readonly TrackedInput<Secret> secrets = new(informers.TlsSecrets, CertificateReader.HasSameContent);

    private readonly ParseCache<Secret, TlsCertificate> certificates =
        new(CertificateReader.Read, CertificateReader.GetSize, CertificateReader.HasSameContent);

    // The content of the Secrets that annotations name is parsed once for as long as it is in the cache.
    private readonly ConditionalWeakTable<string, StrongBox<string?>> caBundles = [];
    private readonly ConditionalWeakTable<ObjectContent, TlsCertificate?> clientCertificates = [];

    public OpaqueTlsInput OpaqueSecrets { get; } = new(informers.OpaqueTlsSecrets);

    public int LookupCount => services.LookupCount + secrets.LookupCount;

    /// <summary>The Secrets that the next translation must read again, because they have not been parsed yet.</summary>
    public IReadOnlyCollection<ObjectKey> DeferredSecrets => certificates.Deferred;

    /// <param name="getChanges">Returns the changes for the next translation.</param>
    public void Watch(ChangeDetector detector, Func<IngressChanges> getChanges)
    {
        if (!informers.Ingress.IsEnabled)
            return;
        detector.Watch(informers.Services, change => OnChange(change, services, getChanges().Services));
        detector.Watch(informers.TlsSecrets, change =>
        {
            if (change.After is null)
                certificates.Remove(change.Key);
            else if (secrets.IsAffectedBy(change))
                OpaqueSecrets.Remove(change.Key);
            return OnChange(change, secrets, getChanges().Secrets);
        });
        detector.Watch(informers.Ingress.Ingresses, change =>
        {
            if (change.IsStatusOnly)
                return false;
            getChanges().Ingresses[change.Key] = change.After;
            return true;
        });
    }

    /// <inheritdoc cref="TrackedInput{T}.ConsumeDeletions"/>
    public bool ConsumeDeletions()
    {
        var hasDeletion = services.ConsumeDeletions();
        hasDeletion |= secrets.ConsumeDeletions();
        return hasDeletion;
    }

    public IngressObjects Read(bool isFullTranslation)
    {
        OpaqueSecrets.BeginTranslation(isFullTranslation);
        if (isFullTranslation)
        {
            services.Reset();
            secrets.Reset();
            certificates.BeginTranslation();
        }
        else
        {
            certificates.BeginIncrementalTranslation();
        }

        return new IngressObjects(
            informers.Ingress.Classes.Store.Objects, informers.Ingress.Ingresses.Store.Objects,
            informers.ComponentNamespace)
        {
            ParseCaBundle = text => caBundles.GetValue(
                text, pem => new StrongBox<string?>(CertificateReader.ReadCaCertificates(pem))).Value,
            ParseCertificate = secret => clientCertificates.GetValue(secret, content => CertificateReader.Read(
                content.Entries!.GetValueOrDefault("tls.crt", ""), content.Entries!.GetValueOrDefault("tls.key", ""))),
            References = GatewayObjects.Empty with
            {
                FindService = services.Find,
                FindCertificate = key => FindSecret(key) is { } secret ? certificates.Get(key, secret) : null,
                TlsSecretExists = key => FindSecret(key) is not null,
                IsTlsSecretPending = key => certificates.IsDeferred(key) || OpaqueSecrets.IsPending(key),
                FindTlsSecretError = OpaqueSecrets.FindError,
                GetTlsSecretSize = key => FindSecret(key) is { } secret ? CertificateReader.GetSize(secret) : 0,
            },
        };
    }

    private Secret? FindSecret(ObjectKey key) => secrets.Find(key) ?? OpaqueSecrets.Find(key);

    private static bool OnChange<T>(ObjectChange<T> change, TrackedInput<T> input, HashSet<ObjectKey> changedKeys)
        where T : class, IObject
    {
        if (!input.IsAffectedBy(change))
            return false;
        input.Forget(change.Key);
        changedKeys.Add(change.Key);
        return true;
    }
}
