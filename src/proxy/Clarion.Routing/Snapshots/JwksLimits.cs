namespace Clarion.Routing.Snapshots;

/// <summary>The limits for a JSON Web Key Set (RFC 7517), which the controller and the proxy share.</summary>
public static class JwksLimits
{
    public const int MaxBytes = 128 * 1024;

    /// <summary>The limit on the supported keys of a set. Identity providers publish up to about ten.</summary>
    public const int MaxKeys = 64;

    /// <summary>The minimum of RFC 7518, section 3.3.</summary>
    public const int MinRsaBits = 2_048;

    /// <summary>This limit and <see cref="MaxRsaExponentBytes"/> keep a verification near one millisecond.</summary>
    public const int MaxRsaBits = 8_192;

    public const int MaxRsaExponentBytes = 4;

    public const int MaxIdLength = 256;

    /// <summary>The length of a coordinate on the largest curve, P-521.</summary>
    public const int MaxCoordinateBytes = 66;
}
