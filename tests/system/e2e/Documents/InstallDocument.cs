using Clarion.Testing.Clusters;

namespace Clarion.Tests.E2E.Documents;

/// <summary>
/// Holds the <c>sh</c> code blocks of the pages that customize an installation, grouped by section.
/// </summary>
internal sealed class InstallDocument
{
    /// <summary>
    /// The pages, relative to docs/. Sections that contain commands must have headings that are unique across these
    /// pages.
    /// </summary>
    private static readonly string[] Pages =
    [
        "getting-started/first-service.md", "guides/image.md", "guides/custom-namespace.md",
    ];

    private readonly Dictionary<string, List<string>> blocks = [];

    private InstallDocument()
    {
    }

    /// <summary>All code blocks, in the order in which they appear.</summary>
    public IEnumerable<string> AllBlocks => blocks.Values.SelectMany(block => block);

    public static async Task<InstallDocument> ReadAsync(CancellationToken cancellation)
    {
        var document = new InstallDocument();
        var lines = new List<string>();
        foreach (var page in Pages)
        {
            var path = Path.Combine(LabFolder.Repository, "docs", page);
            lines.AddRange(await File.ReadAllLinesAsync(path, cancellation));
        }

        var section = "";
        List<string>? block = null;
        foreach (var line in lines)
        {
            if (line == "```sh")
            {
                block = [];
            }
            else if (line == "```" && block is not null)
            {
                document.Add(section, string.Join('\n', block));
                block = null;
            }
            else if (block is not null)
            {
                block.Add(line);
            }
            else if (line.StartsWith("## ", StringComparison.Ordinal))
            {
                section = line[3..];
            }
        }

        return document;
    }

    /// <summary>Returns the code blocks under a second-level heading.</summary>
    public IReadOnlyList<string> GetBlocks(string heading) => blocks[heading];

    private void Add(string section, string block)
    {
        if (!blocks.TryGetValue(section, out var list))
            blocks[section] = list = [];
        list.Add(block);
    }
}
