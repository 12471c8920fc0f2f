using System.Text;
using Clarion.Membership.Interfaces;

namespace Clarion.Membership.Wire;

/// <summary>Splits a node's interfaces into the parts of a <see cref="GossipMessage.InterfaceReport"/>.</summary>
internal static class InterfaceParts
{
    /// <summary>The part count is one byte on the wire. The limit leaves room for thousands of interfaces.</summary>
    private const int MaxParts = byte.MaxValue;

    /// <summary>
    /// The combined length of the version, kind, longest sender name, nonce, hash, part index, part count, interface
    /// count and kube-proxy status.
    /// </summary>
    private const int MaxHeaderLength = 2 + 1 + byte.MaxValue + sizeof(ulong) + sizeof(ulong) + 2 + sizeof(ushort) + 1;

    /// <summary>Returns parts that each fit in one message. A node without interfaces yields one empty part.</summary>
    public static ImmutableArray<ImmutableArray<UsableInterface>> Split(NodeInterfaces interfaces)
    {
        var parts = new List<ImmutableArray<UsableInterface>>();
        var part = ImmutableArray.CreateBuilder<UsableInterface>();
        var messageLength = MaxHeaderLength;
        foreach (var item in interfaces.Items)
        {
            var itemLength = GetLength(item);
            if (messageLength + itemLength > GossipWriter.MaxMessageLength)
            {
                parts.Add(part.DrainToImmutable());
                messageLength = MaxHeaderLength;
            }

            part.Add(item);
            messageLength += itemLength;
        }

        parts.Add(part.DrainToImmutable());
        return [.. parts.Take(MaxParts)];
    }

    private static int GetLength(UsableInterface item)
    {
        var nameLength = 1 + Encoding.UTF8.GetByteCount(item.Name);
        var subnetsLength = 1 + item.Subnets.Sum(subnet => 1 + subnet.Network.ByteCount + 1);
        return nameLength + sizeof(bool) + subnetsLength;
    }
}
