using System.Diagnostics;

namespace Clarion.Manifests.Output;

/// <summary>Runs the Helm executable to render the chart.</summary>
internal sealed class Helm(string executable)
{
    /// <summary>
    /// Returns the output of <c>helm template</c> for the namespace <c>metallb-system</c>. Blank lines and Helm's
    /// source comments are removed.
    /// </summary>
    /// <param name="root">The repository root.</param>
    /// <param name="options">Additional Helm options.</param>
    /// <exception cref="InvalidOperationException">Helm failed. The message contains its error output.</exception>
    public string RenderTemplate(string root, params string[] options)
    {
        var chart = Path.Combine(root, "deploy/chart");
        var output = Run(["template", "clarion", chart, "-n", "metallb-system", "--no-hooks", .. options]);
        return string.Join('\n', output.Split('\n').Where(line =>
            line.Length > 0 && !line.StartsWith("# Source: ", StringComparison.Ordinal))) + "\n";
    }

    /// <summary>Returns the Helm in CLARION_TOOLS or on the PATH, or null if it is not installed.</summary>
    public static Helm? Find()
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':');
        if (Environment.GetEnvironmentVariable("CLARION_TOOLS") is { Length: > 0 } tools)
            folders = [tools, .. folders];
        var path = folders.Select(folder => Path.Combine(folder, "helm")).FirstOrDefault(File.Exists);
        return path is null ? null : new Helm(path);
    }

    /// <summary>Runs Helm and returns its standard output.</summary>
    /// <exception cref="InvalidOperationException">Helm failed. The message contains its error output.</exception>
    public string Run(IEnumerable<string> arguments)
    {
        var startInfo = new ProcessStartInfo(executable, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        using var process = Process.Start(startInfo)!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        return process.ExitCode == 0 ? output : throw new InvalidOperationException(errors.Result);
    }
}
