namespace Clarion.Tests.Architecture.References;

/// <summary>
/// Lists the APIs that the projects of the core may use: values, collections, text, numbers and JSON. APIs for waiting,
/// I/O, random numbers and clocks are excluded. The list cannot name whole assemblies, because many of the excluded
/// APIs are in the same assembly as <c>string</c>.
/// </summary>
internal static class CoreAllowList
{
    private static readonly HashSet<string> AllowedNamespaces =
    [
        "System.Collections", "System.Collections.Generic", "System.Collections.Immutable", "System.Collections.Frozen",
        "System.Collections.ObjectModel", "System.Numerics", "System.Buffers", "System.Buffers.Binary",
        "System.Buffers.Text",
        "System.Linq", "System.Globalization", "System.Text", "System.Text.Json", "System.Text.Json.Nodes",
        "System.Text.Json.Schema", "System.Text.Json.Serialization", "System.Text.Json.Serialization.Metadata",
        "System.Text.RegularExpressions", "System.ComponentModel", "System.Runtime.CompilerServices",
        "System.Runtime.InteropServices", "System.Runtime.Versioning", "System.Diagnostics.CodeAnalysis",
        "System.CodeDom.Compiler", "System.Reflection", "Microsoft.CodeAnalysis",
    ];

    private static readonly HashSet<string> AllowedTypes =
    [
        "System.Text.Encodings.Web.JavaScriptEncoder", "System.Text.Unicode.Utf8", "System.Net.IPAddress",
        "System.Net.Sockets.AddressFamily", "System.Security.Cryptography.SHA256",
        "System.Security.Cryptography.HMACSHA256", "System.Security.Cryptography.HKDF",
        "System.Security.Cryptography.SHA1",
        "System.Security.Cryptography.HashAlgorithmName", "System.Security.Cryptography.CryptographicOperations",
        "System.Diagnostics.DebuggerBrowsableAttribute", "System.Diagnostics.DebuggerBrowsableState",
        "System.Diagnostics.DebuggableAttribute", "System.Diagnostics.DebuggerDisplayAttribute",
        "System.Diagnostics.DebuggerHiddenAttribute", "System.Diagnostics.UnreachableException",
    ];

    // The System namespace is allowed, except for these types, which depend on the environment.
    private static readonly HashSet<string> BannedSystemTypes =
    [
        "System.Activator", "System.AppContext", "System.AppDomain", "System.Console", "System.Environment",
        "System.GC", "System.Random", "System.TimeProvider", "System.TimeZoneInfo",
    ];

    // Clarion.Primitives has Instant.Now and TimeoutSource for the projects with I/O. The rest of the core can use
    // neither, because both take a TimeProvider.
    private static readonly HashSet<string> ClockTypes =
    [
        "System.TimeProvider", "System.Threading.CancellationToken", "System.Threading.CancellationTokenRegistration",
        "System.Threading.CancellationTokenSource",
    ];

    private static readonly HashSet<string> BannedMembers =
    [
        "System.DateTime.get_Now", "System.DateTime.get_UtcNow", "System.DateTime.get_Today",
        "System.DateTimeOffset.get_Now", "System.DateTimeOffset.get_UtcNow", "System.Guid.NewGuid",
        "System.HashCode.Combine", "System.HashCode.Add", "System.Runtime.InteropServices.NativeLibrary.Load",
    ];

    // The code that the compiler generates for "yield return" checks whether it still runs on the same thread.
    private const string IteratorThreadCheck = "System.Environment.get_CurrentManagedThreadId";

    /// <summary>Returns one line for each banned API or construct that the assembly uses.</summary>
    public static IEnumerable<string> FindViolations(AssemblyUsage usage) =>
        usage.Types.Where(type => !IsAllowed(usage.Name, type) && !IsUsedOnlyByIterators(usage, type))
            .Select(type => $"{usage.Name} uses {type}")
            .Concat(usage.Members.Where(BannedMembers.Contains).Select(member => $"{usage.Name} calls {member}"))
            .Concat(usage.MutableStatics.Select(field => $"{usage.Name} has a mutable static field: {field}"))
            .Concat(usage.NativeCalls.Select(method => $"{usage.Name} calls native code: {method}"));

    private static bool IsUsedOnlyByIterators(AssemblyUsage usage, string type) => type == "System.Environment"
        && usage.Members.Where(member => member.StartsWith("System.Environment.", StringComparison.Ordinal))
            .All(member => member == IteratorThreadCheck);

    private static bool IsAllowed(string assembly, string type)
    {
        var outermost = type.Split('+')[0];
        var ns = outermost[..Math.Max(0, outermost.LastIndexOf('.'))];
        if (ns.StartsWith("Clarion", StringComparison.Ordinal) || AllowedTypes.Contains(outermost))
            return true;

        if (assembly == "Clarion.Primitives" && ClockTypes.Contains(outermost))
            return true;
        return ns == "System" ? !BannedSystemTypes.Contains(outermost) : AllowedNamespaces.Contains(ns);
    }
}
