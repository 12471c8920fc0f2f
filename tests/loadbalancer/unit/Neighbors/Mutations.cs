namespace Clarion.Tests.Unit.Neighbors;

/// <summary>
/// Generates reproducible corrupted copies of a frame. A mutation flips a bit, sets a byte to a boundary value,
/// truncates the frame or inserts a byte.
/// </summary>
internal static class Mutations
{
    private static readonly byte[] BoundaryValues = [0, 1, 0x7f, 0x80, 0xfe, 0xff];

    public static IEnumerable<byte[]> Generate(byte[] frame, int count, int seed)
    {
        var random = new Random(seed);
        for (var length = 0; length < frame.Length; length++)
            yield return frame[..length];
        for (var i = 0; i < count; i++)
        {
            var mutated = frame.ToList();
            for (var changes = random.Next(1, 4); changes > 0; changes--)
                Mutate(mutated, random);
            yield return [.. mutated];
        }
    }

    private static void Mutate(List<byte> frame, Random random)
    {
        if (frame.Count == 0)
            return;
        var position = random.Next(frame.Count);
        switch (random.Next(4))
        {
            case 0:
                frame[position] ^= (byte)(1 << random.Next(8));
                break;
            case 1:
                frame[position] = BoundaryValues[random.Next(BoundaryValues.Length)];
                break;
            case 2:
                frame.RemoveRange(position, frame.Count - position);
                break;
            default:
                frame.Insert(position, BoundaryValues[random.Next(BoundaryValues.Length)]);
                break;
        }
    }
}
