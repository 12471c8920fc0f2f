using System.Text;

namespace Clarion.Tests.Integration.Commands.Migrate;

/// <summary>Shows the difference between two short texts. The result is complete, but not always minimal.</summary>
internal static class LineDiff
{
    /// <summary>Returns all lines, with - before those that are missing and + before those that are new.</summary>
    public static string Format(string expected, string actual)
    {
        var diff = new StringBuilder();
        var remaining = actual.TrimEnd('\n').Split('\n').ToList();
        foreach (var line in expected.TrimEnd('\n').Split('\n'))
        {
            var index = remaining.IndexOf(line);
            if (index < 0)
            {
                Append('-', [line]);
                continue;
            }

            Append('+', remaining[..index]);
            Append(' ', [line]);
            remaining.RemoveRange(0, index + 1);
        }

        Append('+', remaining);
        return diff.ToString();

        void Append(char mark, List<string> lines) => lines.ForEach(line => diff.Append($"{mark} {line}\n"));
    }
}
