namespace Clarion.Tests.Network.Layer2;

/// <summary>Command lines for arping from iputils.</summary>
internal static class Arping
{
    /// <summary>
    /// Sends one ARP request and waits up to ten seconds for the reply. The interval (<c>-i</c>) is long because arping
    /// waits only one interval after its last request, even if the deadline (<c>-w</c>) is later.
    /// </summary>
    public const string Once = "arping -c 1 -i 10 -w 10";
}
