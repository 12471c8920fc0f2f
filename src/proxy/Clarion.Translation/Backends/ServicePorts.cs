using System.Runtime.CompilerServices;
using Clarion.Api.Core;

namespace Clarion.Translation.Backends;

/// <summary>Indexes the ports of one version of a Service, so that each reference takes constant time.</summary>
internal sealed class ServicePorts
{
    private static readonly ConditionalWeakTable<Service, ServicePorts> Cache = [];

    private readonly Dictionary<(int? Number, string Protocol), ServicePort> byNumber = [];
    private readonly Dictionary<string, ServicePort> tcpByName = new(StringComparer.Ordinal);

    private ServicePorts(Service service)
    {
        foreach (var port in service.Spec.Ports ?? [])
        {
            byNumber.TryAdd((port.Port, port.Protocol ?? "TCP"), port);
            if (port is { Name: { } name, Protocol: null or "TCP" })
                tcpByName.TryAdd(name, port);
            if (port.Protocol is null or "TCP")
                FirstTcpPort ??= port;
        }
    }

    public ServicePort? FirstTcpPort { get; }

    public static ServicePorts Get(Service service) => Cache.GetValue(service, key => new ServicePorts(key));

    public ServicePort? Find(int? number, string protocol) => byNumber.GetValueOrDefault((number, protocol));

    public ServicePort? FindTcpPort(string name) => tcpByName.GetValueOrDefault(name);
}
