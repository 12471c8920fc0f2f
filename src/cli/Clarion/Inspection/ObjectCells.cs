namespace Clarion.Inspection;

/// <summary>Creates the cells that name Kubernetes objects.</summary>
internal static class ObjectCells
{
    /// <summary>
    /// Creates a cell for an object reference, with a link if <c>clarion explain</c> supports the kind.
    /// </summary>
    public static Cell CreateLink(ObjectId id)
    {
        var name = id.ToString();
        Cell cell = name;
        if (id is { Kind: "Service", Namespace: not "", Name: not "" })
            return cell with { Subject = $"{id.Namespace}/{id.Name}" };
        return RoutingObjectArgument.Parse(name) is null ? cell : cell with { Subject = name };
    }
}
