using System.Net;
using Microsoft.AspNetCore.Connections;

namespace Clarion.Proxy.Listeners;

/// <summary>A Kestrel transport that binds to <see cref="VirtualEndPoint"/> instances instead of real ports.</summary>
internal sealed class VirtualTransport : IConnectionListenerFactory
{
    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default) =>
        new ValueTask<IConnectionListener>((VirtualEndPoint)endpoint);
}
