namespace Clarion.Proxy.Transport;

/// <summary>
/// The system clock, for the few tasks that measure the machine rather than implement a timeout: accounting for CPU
/// time, polling the kernel for state that it does not signal, and spacing out frames. Everything else uses the
/// injected <see cref="TimeProvider"/>, so that a test can control it.
/// </summary>
internal static class RealTime
{
#pragma warning disable RS0030 // This is the only exception to BannedSymbols.Clock.txt.
    public static TimeProvider Clock => TimeProvider.System;
#pragma warning restore RS0030
}
