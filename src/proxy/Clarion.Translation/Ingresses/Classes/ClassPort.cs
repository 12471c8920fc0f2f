using System.Globalization;
using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Routing.Snapshots;
using Clarion.Translation.Exposure;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Classes;

/// <summary>
/// An entry of <see cref="IngressClassAnnotations.Ports"/>: <c>PORT[/UDP]=NAMESPACE/SERVICE:PORT [OPTION]...</c>. The
/// options have the names that they have in HAProxy.
/// </summary>
/// <param name="Protocol">TCP or UDP.</param>
/// <param name="ServicePort">The number or the name of the Service's port.</param>
public sealed record ClassPort(int Number, string Protocol, ObjectKey Service, string ServicePort)
{
    /// <summary>The limit on the ports of a class. An EndpointSlice has at most 100, including HTTP's.</summary>
    public const int MaxCount = 98;

    private const string SendV1 = "send-proxy";
    private const string SendV2 = "send-proxy-v2";
    private const string Accept = "accept-proxy";

    /// <summary>The header that the backend receives, or null.</summary>
    public ProxyProtocolVersion? SentHeader { get; init; }

    /// <summary>The ranges of the load balancers whose connections start with a PROXY protocol header.</summary>
    public ValueArray<Prefix> TrustedProxies { get; init; } = [];

    public bool IsUdp => Protocol == "UDP";

    /// <summary>The number and the protocol, such as <c>22/TCP</c>.</summary>
    public string Name => $"{Number}/{Protocol}";

    internal ExposedPort Exposed => new(Number, Protocol, IsUdp ? null : "tcp");

    /// <summary>Splits the value of the annotation into its entries.</summary>
    public static string[] Split(string list) =>
        list.Split([',', '\n'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    /// <returns>Either the port, or a sentence with the fix.</returns>
    public static (ClassPort? Port, string? Fix) Parse(string entry)
    {
        ArgumentNullException.ThrowIfNull(entry);
        const string Format = "Use PORT=NAMESPACE/SERVICE:PORT, such as 22=git/ssh:22 or 53/UDP=dns/pihole:dns.";
        const StringSplitOptions Words = StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries;
        if (entry.Split('=', 2, Words) is not [var source, var rest]
            || rest.Split([' ', '\t'], Words) is not [var target, .. var options]
            || source.ToUpperInvariant().Split('/') is not [var digits, .. ([] or ["TCP" or "UDP"]) and var protocol]
            || !ushort.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number) || number == 0
            || target.Split(':') is not [var service, var servicePort] || service.Split('/') is not [var ns, var name]
            || !new[] { ns, name, servicePort }.All(DnsName.IsSubdomain))
            return (null, Format);
        var port = new ClassPort(number, protocol.FirstOrDefault("TCP"), new ObjectKey(ns, name), servicePort);
        if (port is { IsUdp: false, Number: 80 or 443 })
            return (null, "Use another port, because the Ingresses have 80 and 443.");
        return port.IsUdp && options.Length > 0
            ? (null, "Remove the options, because UDP has no PROXY protocol.")
            : port.AddOptions(options);
    }

    /// <summary>Returns whether a problem of a class concerns one of its ports.</summary>
    public static bool IsPortProblem(Diagnostic problem) =>
        problem?.Field == RoutingDiagnostics.GetAnnotationField(IngressClassAnnotations.Ports)
        || problem?.Field == RoutingDiagnostics.GetAnnotationField(IngressClassAnnotations.AllowListPorts);

    public bool Matches(ServicePort port) => port?.Port == Number && (port.Protocol ?? "TCP") == Protocol;

    /// <summary>Returns the entry, which <see cref="Parse"/> accepts if it is valid.</summary>
    public override string ToString()
    {
        List<string> words = [$"{(IsUdp ? Name : Number)}={Service}:{ServicePort}"];
        words.AddRange(TrustedProxies.Select(range => $"{Accept}={range}"));
        if (SentHeader is { } version)
            words.Add(version == ProxyProtocolVersion.V1 ? SendV1 : SendV2);
        return string.Join(' ', words);
    }

    private (ClassPort? Port, string? Fix) AddOptions(string[] options)
    {
        ProxyProtocolVersion? sent = null;
        var trusted = new List<Prefix>();
        foreach (var option in options)
        {
            if (option is SendV1 or SendV2 && sent is null)
                sent = option == SendV1 ? ProxyProtocolVersion.V1 : ProxyProtocolVersion.V2;
            else if (option.Split('=') is [Accept, var text] && LimitAnnotations.ParseRange(text) is { } range)
                trusted.Add(range);
            else
                return (null, $"The options are {SendV1} or {SendV2}, and {Accept}=CIDR for each load balancer.");
        }

        return (this with { SentHeader = sent, TrustedProxies = [.. trusted] }, null);
    }
}
