namespace Clarion.Tests.Integration.Kubernetes;

/// <summary>A credential plugin for tests, implemented as a shell script in a temporary directory.</summary>
internal sealed class PluginScript : IDisposable
{
    private const UnixFileMode Executable =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    private readonly string folder = Directory.CreateTempSubdirectory("clarion-plugin-").FullName;

    public string Path => System.IO.Path.Combine(folder, "plugin");

    /// <summary>The number of times that the script has run.</summary>
    public int RunCount => File.Exists(GetFilePath("runs")) ? File.ReadAllLines(GetFilePath("runs")).Length : 0;

    /// <summary>Returns the path of a file in the script's directory.</summary>
    public string GetFilePath(string name) => System.IO.Path.Combine(folder, name);

    /// <summary>Writes the script. The body can use <c>$here</c> for the script's directory.</summary>
    public void Write(string body)
    {
        File.WriteAllText(Path, $"#!/bin/sh\nhere={folder}\necho run >> $here/runs\n{body}\n");
        if (!OperatingSystem.IsWindows())
            File.SetUnixFileMode(Path, Executable);
    }

    /// <summary>Writes a script that prints an ExecCredential with the given status.</summary>
    public void WriteCredential(string status) => Write(
        "cat <<'END'\n{\"kind\": \"ExecCredential\", \"apiVersion\": \"client.authentication.k8s.io/v1\", "
        + $"\"status\": {status}}}\nEND");

    public void Dispose() => Directory.Delete(folder, recursive: true);
}
