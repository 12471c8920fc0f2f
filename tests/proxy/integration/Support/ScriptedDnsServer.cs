using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Clarion.Proxy.Backends.Dns;

namespace Clarion.Tests.Integration.Proxy.Support;

/// <summary>A DNS server on loopback whose records a test can change. An unknown name gets NXDOMAIN.</summary>
internal sealed class ScriptedDnsServer : IDisposable
{
    private const int HeaderLength = 12;
    private const byte AddressType = 1;
    private const byte CnameType = 5;
    private const byte ServFail = 2;
    private const byte NxDomain = 3;

    private readonly UdpClient socket = new(new IPEndPoint(IPAddress.Loopback, 0));

    public ScriptedDnsServer() => _ = ReceiveAsync();

    /// <summary>The settings for a resolver that uses this server. Its timeouts outlast a delayed response.</summary>
    public DnsSettings Settings => new([(IPEndPoint)socket.Client.LocalEndPoint!])
    {
        QueryTimeout = TimeSpan.FromMinutes(1),
        ResolutionTimeout = TimeSpan.FromMinutes(1),
    };

    /// <summary>The space-separated addresses or CNAME targets and the TTL in seconds, by name.</summary>
    public ConcurrentDictionary<string, (string Values, int Ttl)> Records { get; } = [];

    /// <summary>The tasks for which the responses wait, by name.</summary>
    public ConcurrentDictionary<string, Task> Delays { get; } = [];

    /// <summary>Whether every query gets SERVFAIL.</summary>
    public bool IsFailing { get; set; }

    public void Dispose() => socket.Dispose();

    private static byte[] EncodeName(string name) =>
        [.. name.Split('.').SelectMany(label => Encoding.ASCII.GetBytes(label).Prepend((byte)label.Length)), 0];

    private async Task ReceiveAsync()
    {
        while (true)
            _ = RespondAsync(await socket.ReceiveAsync());
    }

    private async Task RespondAsync(UdpReceiveResult query)
    {
        var labels = new List<string>();
        var end = HeaderLength;
        for (; query.Buffer[end] > 0; end += query.Buffer[end] + 1)
            labels.Add(Encoding.ASCII.GetString(query.Buffer, end + 1, query.Buffer[end]));
        var name = string.Join('.', labels);
        await Delays.GetValueOrDefault(name, Task.CompletedTask);

        // The response repeats the ID and the question, which ends with its type and class (RFC 1035, section 4.1).
        List<byte> response = [.. query.Buffer[..2], 0x81, 0x80, 0, 1, 0, 0, 0, 0, 0, 0];
        response.AddRange(query.Buffer[HeaderLength..(end + 5)]);
        if (IsFailing || !Records.TryGetValue(name, out var record))
        {
            response[3] |= IsFailing ? ServFail : NxDomain;
        }
        else
        {
            var ttl = new byte[sizeof(int)];
            BinaryPrimitives.WriteInt32BigEndian(ttl, record.Ttl);
            foreach (var value in record.Values.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                var data = IPAddress.TryParse(value, out var address) ? address.GetAddressBytes() : EncodeName(value);
                var type = address is null ? CnameType : AddressType;
                response[7]++;
                response.AddRange([0xc0, HeaderLength, 0, type, 0, 1, .. ttl, 0, (byte)data.Length, .. data]);
            }
        }

        await socket.SendAsync(response.ToArray(), query.RemoteEndPoint);
    }
}
