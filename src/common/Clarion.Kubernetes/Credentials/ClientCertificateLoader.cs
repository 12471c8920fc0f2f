using System.Security.Cryptography.X509Certificates;

namespace Clarion.Kubernetes.Credentials;

/// <summary>Loads a client certificate in a form that the TLS library of the operating system can use.</summary>
internal static class ClientCertificateLoader
{
    /// <exception cref="System.Security.Cryptography.CryptographicException">The PEM text is invalid.</exception>
    public static (X509Certificate2 Certificate, X509Certificate2Collection Intermediates) Load(
        string certificatePem, string keyPem)
    {
        var chain = new X509Certificate2Collection();
        chain.ImportFromPem(certificatePem);
        return (LoadWithKey(certificatePem, keyPem), [.. chain.Skip(1)]);
    }

    private static X509Certificate2 LoadWithKey(string certificatePem, string keyPem)
    {
        if (!OperatingSystem.IsWindows())
            return X509Certificate2.CreateFromPem(certificatePem, keyPem);

        // Schannel cannot use a key that is only in memory. The import creates a key file, which Dispose deletes.
        using var ephemeral = X509Certificate2.CreateFromPem(certificatePem, keyPem);
        var imported = X509CertificateLoader.LoadPkcs12(ephemeral.Export(X509ContentType.Pkcs12), password: null);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => imported.Dispose();
        return imported;
    }
}
