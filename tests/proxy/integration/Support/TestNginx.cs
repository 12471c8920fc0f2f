using Clarion.Testing.Processes;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>Runs nginx as one process that writes only to a given folder.</summary>
internal static class TestNginx
{
    /// <param name="http">The content of the block <c>http</c>.</param>
    public static RunningCommand Start(string folder, string http)
    {
        File.WriteAllText($"{folder}/nginx.conf", $$"""
            daemon off; master_process off; pid nginx.pid; error_log stderr emerg;
            events {}
            http {
                access_log off; client_body_temp_path temp; fastcgi_temp_path temp; proxy_temp_path temp;
                scgi_temp_path temp; uwsgi_temp_path temp;
                {{http}}
            }
            """);
        return new Command("nginx", "-p", folder, "-c", $"{folder}/nginx.conf").Start();
    }
}
