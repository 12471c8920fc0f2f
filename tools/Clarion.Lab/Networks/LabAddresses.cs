namespace Clarion.Lab.Networks;

/// <summary>The address plan of a lab. All labs use the same addresses, because their networks are isolated.</summary>
public static class LabAddresses
{
    public const string LanPrefixSuffix = "/16";
    public const string Lan6PrefixSuffix = "/64";
    public const string Router = "10.0.0.1";
    public const string Router6 = "fd00:10::1";
    public const string Control = "10.0.0.10";
    public const string Control6 = "fd00:10::10";
    public const string Client = "10.0.0.100";
    public const string Client6 = "fd00:10::100";
    public const string RemoteRouter = "172.16.0.1";
    public const string RemoteRouter6 = "fd00:16::1";
    public const string RemoteClient = "172.16.0.2";
    public const string RemoteClient6 = "fd00:16::2";

    /// <summary>The IPv4 range of the layer 2 address pool.</summary>
    public const string Pool = "10.0.8.1-10.0.11.254";

    public const string Pool6 = "fd00:10::8:1-fd00:10::8:fff";

    /// <summary>The range of the BGP address pool. It is outside all of the lab's subnets.</summary>
    public const string RoutedPool = "192.168.10.0/24";

    /// <summary>Returns the LAN address of a node.</summary>
    /// <param name="number">The node number, from 1 to <see cref="LabOptions.MaxNodes"/>.</param>
    public static string Node(int number) => $"10.0.0.{10 + number}";

    public static string Node6(int number) => $"fd00:10::1{number}";

    public static MacAddress NodeMac(int number) => new(0x0200_0000_0010 + (ulong)number);

    /// <summary>Returns the pod CIDR of a node.</summary>
    public static string PodNetwork(int number) => $"10.244.{number}.0/24";

    public static string PodNetwork6(int number) => $"fd00:244::{number}:0/112";

    /// <summary>Returns the pod IP of a node's web server.</summary>
    public static string Pod(int number) => $"10.244.{number}.2";

    public static string Pod6(int number) => $"fd00:244::{number}:2";
}
