using System.Text;

namespace Clarion.Tests.Integration.Proxy.Telemetry;

/// <summary>Reads the fields of a Protocol Buffers message by number, without a schema.</summary>
internal sealed class ProtobufMessage(byte[] bytes)
{
    /// <summary>Returns the messages at a path of field numbers, following every repeated field.</summary>
    public IEnumerable<ProtobufMessage> GetMessages(params int[] path)
    {
        IEnumerable<ProtobufMessage> messages = [this];
        foreach (var number in path)
            messages = messages.SelectMany(message => message.GetValues(number)).Select(v => new ProtobufMessage(v));
        return messages;
    }

    public string GetString(int number) => Encoding.UTF8.GetString(GetValues(number).Single());

    public string GetHex(int number) => Convert.ToHexStringLower(GetValues(number).Single());

    /// <summary>Returns the values of a <c>fixed64</c> or <c>double</c> field, whether it is packed or not.</summary>
    public IEnumerable<long> GetFixed64(int number) =>
        GetValues(number).SelectMany(value => value.Chunk(sizeof(long))).Select(value => BitConverter.ToInt64(value));

    public IEnumerable<double> GetDoubles(int number) => GetFixed64(number).Select(BitConverter.Int64BitsToDouble);

    private IEnumerable<byte[]> GetValues(int number)
    {
        using var reader = new BinaryReader(new MemoryStream(bytes));
        while (reader.BaseStream.Position < bytes.Length)
        {
            var tag = reader.Read7BitEncodedInt();
            var value = (tag & 7) switch
            {
                0 => BitConverter.GetBytes(reader.Read7BitEncodedInt64()),
                1 => reader.ReadBytes(sizeof(long)),
                2 => reader.ReadBytes(reader.Read7BitEncodedInt()),
                5 => reader.ReadBytes(sizeof(int)),
                var wireType => throw new InvalidDataException($"Unknown wire type {wireType}."),
            };
            if (tag >> 3 == number)
                yield return value;
        }
    }
}
