using Clarion.Manifests.Output;

if (args is not [])
{
    Console.Error.WriteLine("usage: dotnet run --project deploy/generator");
    return 2;
}

var root = Repository.FindRoot(Directory.GetCurrentDirectory());
Write(GeneratedFiles.GenerateCrds());
Write(GeneratedFiles.UpdateVersions(root));
if (Helm.Find() is not { } helm)
{
    Console.Error.WriteLine("Cannot generate deploy/manifests because helm was not found. Install Helm and run again.");
    return 1;
}

// Render the manifests last, because the chart contains the CRDs and the version.
Write(GeneratedFiles.RenderManifests(root, helm));
return 0;

void Write(IReadOnlyDictionary<string, string> files)
{
    foreach (var (path, content) in files)
    {
        var file = Path.Combine(root, path);
        if (File.Exists(file) && File.ReadAllText(file) == content)
            continue;
        File.WriteAllText(file, content);
        Console.Error.WriteLine($"wrote {path}");
    }
}
