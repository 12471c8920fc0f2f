namespace Clarion.Routing.Snapshots;

/// <summary>Identifies a listener in a snapshot.</summary>
/// <param name="Gateway">The value of <see cref="GatewayPort.Gateway"/>.</param>
/// <param name="Port">The value of <see cref="GatewayPort.Port"/>.</param>
/// <param name="Name">The value of <see cref="GatewayListener.Name"/>.</param>
public readonly record struct ListenerId(string Gateway, int Port, string Name);
