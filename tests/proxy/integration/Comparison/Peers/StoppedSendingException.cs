namespace Clarion.Tests.Integration.Proxy.Comparison.Peers;

/// <summary>Skips the rest of the message that a peer is sending. The peer can still receive.</summary>
internal sealed class StoppedSendingException : IOException;
