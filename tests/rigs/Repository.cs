namespace Clarion.Tests;

/// <summary>Provides access to the files of the checkout under test.</summary>
internal static class Repository
{
    private static readonly string[] ExcludedFolders = ["bin", "obj", "artifacts", ".git", ".dotnet"];

    public static string Root { get; } = FindRoot();

    public static string GetPath(string relativePath) => Path.Combine(Root, relativePath);

    /// <summary>
    /// Returns the sorted paths of the matching files below a folder, relative to the repository root. Build output and
    /// tool folders are excluded.
    /// </summary>
    public static IEnumerable<string> FindFiles(string folder, string pattern) =>
        Directory.Exists(GetPath(folder))
            ? Search(GetPath(folder), pattern).Select(path => Path.GetRelativePath(Root, path))
                .Order(StringComparer.Ordinal)
            : [];

    /// <summary>Returns the matching files of the products and the tools.</summary>
    public static IEnumerable<string> FindSources(string pattern) =>
        FindFiles("src", pattern).Concat(FindFiles("tools", pattern));

    /// <summary>Does not enter the excluded folders, which can be unreadable or change during the search.</summary>
    private static IEnumerable<string> Search(string folder, string pattern) => Directory.EnumerateDirectories(folder)
        .Where(child => !ExcludedFolders.Contains(Path.GetFileName(child)))
        .SelectMany(child => Search(child, pattern))
        .Concat(Directory.EnumerateFiles(folder, pattern));

    private static string FindRoot()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "Clarion.slnx")))
            folder = folder.Parent;
        return folder?.FullName
            ?? throw new InvalidOperationException(
                "Clarion.slnx was not found in any parent folder. Run the tests inside a checkout.");
    }
}
