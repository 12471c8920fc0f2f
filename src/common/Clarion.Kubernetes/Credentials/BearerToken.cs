using Clarion.Kubernetes.Client;

namespace Clarion.Kubernetes.Credentials;

/// <summary>A bearer token that is either constant or read from a file that changes when the token rotates.</summary>
public sealed class BearerToken
{
    private readonly string? path;
    private readonly Lock gate = new();
    private string? token;
    private Instant? lastReadAt;

    private BearerToken(string? token, string? path)
    {
        this.token = token;
        this.path = path;
    }

    public static BearerToken FromValue(string token) => new(token, null);

    /// <summary>
    /// Creates a token that is reloaded from a file once a minute and whenever the API server rejects it.
    /// </summary>
    public static BearerToken FromFile(string path) => new(null, path);

    /// <summary>
    /// Returns the token, or null if the file has never been readable. The request is then sent without a token, and
    /// the API server reports the error.
    /// </summary>
    internal string? Read(Instant now, bool forceReload)
    {
        if (path is null)
            return token;
        lock (gate)
        {
            if (!forceReload && lastReadAt is { } lastRead && now - lastRead < ClientLimits.TokenFileCacheDuration)
                return token;
            try
            {
                if (File.ReadAllText(path).Trim() is var text && Credential.IsValidHeaderValue(text))
                {
                    token = text;
                    lastReadAt = now;
                }
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                // Keep the previous token, which may still be valid. The next request tries to read the file again.
            }

            return token;
        }
    }
}
