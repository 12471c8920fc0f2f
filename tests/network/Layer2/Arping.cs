namespace Clarion.Tests.Network.Layer2;

/// <summary>Command lines for arping from iputils.</summary>
internal static class Arping
{
    /// <summary>
    /// Sends one ARP request and waits up to ten seconds for the reply. After its last request, arping waits for only
    /// one interval (<c>-i</c>), even if the deadline (<c>-w</c>) is later.
    /// </summary>
    public const string Once = "arping -c 1 -i 10 -w 10";
}
