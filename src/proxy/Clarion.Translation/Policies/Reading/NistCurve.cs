using System.Globalization;
using System.Numerics;

namespace Clarion.Translation.Policies.Reading;

/// <summary>
/// A curve y² = x³ - 3x + b over a prime field (NIST SP 800-186, section 3.2.1). Importing a key also checks its point,
/// but with a scalar multiplication that takes 0.1 ms (P-256) to 2 ms (P-384). That is too slow for the key sets of all
/// tenants in one translation.
/// </summary>
internal sealed class NistCurve(BigInteger prime, string hexadecimalB)
{
    private static readonly NistCurve P256 = new(
        PowerOfTwo(256) - PowerOfTwo(224) + PowerOfTwo(192) + PowerOfTwo(96) - 1,
        "5ac635d8aa3a93e7b3ebbd55769886bc651d06b0cc53b0f63bce3c3e27d2604b");

    private static readonly NistCurve P384 = new(
        PowerOfTwo(384) - PowerOfTwo(128) - PowerOfTwo(96) + PowerOfTwo(32) - 1,
        "b3312fa7e23ee7e4988e056be3f82d19181d9c6efe8141120314088f5013875ac656398d8a2ed19d2a85c8edd3ec2aef");

    private static readonly NistCurve P521 = new(
        PowerOfTwo(521) - 1,
        "51953eb9618e1c9a1f929a21a0b68540eea2da725b99b315f3b8b489918ef109"
            + "e156193951ec7e937b1652c0bd3bb1bf073573df883d2c34f1ef451fd46b503f00");

    /// <summary>The leading zero keeps the number positive.</summary>
    private readonly BigInteger b =
        BigInteger.Parse($"0{hexadecimalB}", NumberStyles.HexNumber, CultureInfo.InvariantCulture);

    /// <param name="name">The <c>crv</c> parameter of a JSON Web Key (RFC 7518, section 6.2.1.1).</param>
    /// <returns>The curve, or null if the name is unknown.</returns>
    public static NistCurve? Find(string name) => name switch
    {
        "P-256" => P256,
        "P-384" => P384,
        "P-521" => P521,
        _ => null,
    };

    /// <summary>Returns whether two unsigned big-endian coordinates are a point on the curve.</summary>
    public bool Contains(byte[] xBytes, byte[] yBytes)
    {
        var x = new BigInteger(xBytes, isUnsigned: true, isBigEndian: true);
        var y = new BigInteger(yBytes, isUnsigned: true, isBigEndian: true);
        var difference = (y * y) - ((x * x * x) - (3 * x) + b);
        return x < prime && y < prime && (difference % prime).IsZero;
    }

    private static BigInteger PowerOfTwo(int exponent) => BigInteger.One << exponent;
}
