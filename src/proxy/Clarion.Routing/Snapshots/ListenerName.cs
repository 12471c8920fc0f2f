using Clarion.Api.Meta;

namespace Clarion.Routing.Snapshots;

/// <summary>
/// The parts of <see cref="GatewayListener.Name"/>, which is NAME for a Gateway's own listener and NAMESPACE/SET/NAME
/// for that of a ListenerSet.
/// </summary>
/// <param name="Set">The ListenerSet, or null.</param>
public readonly record struct ListenerName(ObjectKey? Set, string Name)
{
    public static ListenerName Parse(string text) => text.Split('/') is [var ns, var set, var name]
        ? new ListenerName(new ObjectKey(ns, set), name)
        : new ListenerName(null, text);

    public override string ToString() => Set is null ? Name : $"{Set}/{Name}";
}
