using static Clarion.Routing.Paths.PathStep;

namespace Clarion.Routing.Paths;

/// <summary>The ways in which common servers derive the path that an application sees.</summary>
internal static class PathInterpretations
{
    /// <summary>
    /// The sequences of steps. A server can stop after <see cref="Decode"/> or after any later step, so one sequence
    /// describes several servers, which its comment lists in that order.
    /// </summary>
    public static readonly PathStep[][] All =
    [
        // Express, WSGI and Go, Flask, nginx, and Tomcat behind an nginx that forwards the decoded path.
        [Decode, DecodeSlashes, MergeSlashes, ResolveDots, RemoveParameters, MergeSlashes, ResolveDots],

        // nginx with "merge_slashes off".
        [Decode, DecodeSlashes, ResolveDots],

        // Kestrel, and an application that uses Kestrel's path as a file name.
        [Decode, ResolveDots, DecodeSlashes, MergeSlashes, ResolveDots],

        // Rails, and Apache with "AllowEncodedSlashes NoDecode".
        [Decode, MergeSlashes, ResolveDots],

        // Java's URI.normalize, which does not recognize encoded dots.
        [MergeSlashes, ResolveDots, Decode, DecodeSlashes],

        // The WHATWG parser as "new URL(origin + path)" and "new URL(path, origin)", and file servers that use it.
        [ReplaceBackslashes, DecodeUnreserved, ResolveDots, Decode, DecodeSlashes, MergeSlashes, ResolveDots],
        [
            ReplaceBackslashes, RemoveAuthority, DecodeUnreserved, ResolveDots, Decode, DecodeSlashes, MergeSlashes,
            ResolveDots,
        ],

        // Node.js's url.parse, and file servers that use it.
        [ReplaceBackslashes, Decode, DecodeSlashes, MergeSlashes, ResolveDots],
        [ReplaceBackslashes, RemoveUserAndHost, Decode, DecodeSlashes, MergeSlashes, ResolveDots],

        // Spring and Jetty.
        [RemoveParameters, Decode, ResolveDots],

        // Tomcat with encodedSolidusHandling set to "passthrough" and to "decode".
        [RemoveParameters, Decode, MergeSlashes, ResolveDots],
        [RemoveParameters, Decode, DecodeSlashes, MergeSlashes, ResolveDots],

        // Fastify 4.
        [EndAtSemicolon, Decode],

        // IIS, and Tomcat behind IIS.
        [
            Decode, DecodeSlashes, ReplaceBackslashes, MergeSlashes, ResolveDots, RemoveParameters, MergeSlashes,
            ResolveDots,
        ],
    ];
}
