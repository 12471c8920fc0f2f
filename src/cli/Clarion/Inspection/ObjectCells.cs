namespace Clarion.Inspection;

/// <summary>Creates the cells that name Kubernetes objects.</summary>
internal static class ObjectCells
{
    /// <summary>
    /// Creates a cell for an object reference, with a link if <c>clarion explain</c> supports the kind.
    /// </summary>
    /// <param name="name">The reference, as KIND/NAME or KIND/NAMESPACE/NAME.</param>
    public static Cell CreateLink(string name)
    {
        Cell cell = name;
        if (name.Split('/') is ["Service", var ns, var service])
            return cell with { Subject = $"{ns}/{service}" };
        return RoutingObjectArgument.Parse(name) is null ? cell : cell with { Subject = name };
    }
}
