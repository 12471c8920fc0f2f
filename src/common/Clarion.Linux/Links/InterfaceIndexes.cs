using Clarion.Linux.Interop;

namespace Clarion.Linux.Links;

/// <summary>Looks up interface indexes by name.</summary>
public static class InterfaceIndexes
{
    /// <summary>Returns the index of an interface, or <c>null</c> if no interface has this name.</summary>
    public static InterfaceIndex? Find(string name) =>
        LibC.IfNameToIndex(name) is var index and > 0 ? new InterfaceIndex(index) : null;
}
