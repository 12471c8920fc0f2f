using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Schemas;

/// <summary>Collects the paths of up to 100 unknown or duplicate fields to report in a response.</summary>
internal sealed class ReportedFields
{
    /// <summary>
    /// The same limit as in kube-apiserver's decoder. It bounds the size of the response to an invalid body.
    /// </summary>
    private const int MaxCount = 100;

    private readonly List<string> paths = [];

    public IReadOnlyList<string> Paths => paths;

    public bool IsFull => paths.Count == MaxCount;

    /// <summary>Adds the path of a field, unless the list is full.</summary>
    public void Add(string path, string name)
    {
        if (!IsFull)
            paths.Add(FieldPath.AppendField(path, name));
    }
}
