namespace Clarion.Translation.Ingresses.Nginx;

/// <summary>Maps the names in the cipher lists of nginx, which are those of OpenSSL, to TLS 1.2 suites.</summary>
public static class OpenSslCiphers
{
    /// <summary>Converts an OpenSSL name to the IANA name, or returns null if Clarion lacks the suite.</summary>
    public static string? FindSuite(string name)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (name.Split('-', 3) is not ["ECDHE", ("ECDSA" or "RSA") and var signature, var rest])
            return null;
        var cipher = rest switch
        {
            "AES128-GCM-SHA256" => "AES_128_GCM_SHA256",
            "AES256-GCM-SHA384" => "AES_256_GCM_SHA384",
            "CHACHA20-POLY1305" => "CHACHA20_POLY1305_SHA256",
            "AES128-SHA256" => "AES_128_CBC_SHA256",
            "AES256-SHA384" => "AES_256_CBC_SHA384",
            "AES128-SHA" => "AES_128_CBC_SHA",
            "AES256-SHA" => "AES_256_CBC_SHA",
            _ => null,
        };
        return cipher is null ? null : $"TLS_ECDHE_{signature}_WITH_{cipher}";
    }
}
