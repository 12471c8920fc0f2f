using System.Text;

namespace Clarion.EmbeddedApiServer.Access;

/// <summary>
/// Holds the persistent bearer tokens of the admin, controller and speaker users, and writes a kubeconfig file for each
/// user.
/// </summary>
internal sealed class UserCredentials
{
    private static readonly (string Name, ApiUser User)[] Users =
    [
        ("admin", ApiUser.Admin),
        ("controller", ApiUser.FromServiceAccount(ApiUser.ClarionNamespace, "controller")),
        ("speaker", ApiUser.FromServiceAccount(ApiUser.ClarionNamespace, "speaker")),
    ];

    private readonly ServerStateDirectory directory;
    private readonly Dictionary<string, string> tokens = [];

    /// <summary>Loads or generates each user's token, and registers the tokens in the token table.</summary>
    public UserCredentials(ServerStateDirectory directory, TokenTable table)
    {
        this.directory = directory;
        foreach (var (userName, user) in Users)
        {
            var file = $"{userName}.token";
            if (directory.Read(file)?.Trim() is not { Length: > 0 } token)
            {
                token = TokenTable.GenerateToken();
                directory.Write(file, token);
            }
            tokens.Add(userName, token);
            table.AddPermanent(token, user);
        }
    }

    /// <summary>Returns the token of the <c>admin</c>, <c>controller</c> or <c>speaker</c> user.</summary>
    public string GetToken(string userName) => tokens[userName];

    public void WriteKubeconfigs(Uri server, string caCertificatePem)
    {
        var caData = Convert.ToBase64String(Encoding.UTF8.GetBytes(caCertificatePem));
        foreach (var (userName, token) in tokens)
            directory.Write($"{userName}.kubeconfig", FormatKubeconfig(userName, token, server, caData));
    }

    private static string FormatKubeconfig(string userName, string token, Uri server, string caData) =>
        $$"""
        apiVersion: v1
        kind: Config
        current-context: clarion-lab
        clusters:
          - name: clarion-lab
            cluster:
              server: {{server.GetLeftPart(UriPartial.Authority)}}
              certificate-authority-data: {{caData}}
        users:
          - name: {{userName}}
            user:
              token: {{token}}
        contexts:
          - name: clarion-lab
            context:
              cluster: clarion-lab
              user: {{userName}}

        """;
}
