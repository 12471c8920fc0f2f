namespace Clarion.Neighbors.Interfaces;

/// <summary>
/// The interfaces that are never used for announcements, even if an L2Advertisement lists them. The patterns come from
/// <c>announcedInterfacesToExclude</c> in MetalLB's ConfigMap <c>metallb-excludel2</c>.
/// </summary>
public sealed class InterfaceExclusion : IEquatable<InterfaceExclusion>
{
    /// <summary>
    /// MetalLB's default patterns, which match the interfaces of containers, overlays and virtual machines.
    /// </summary>
    public static readonly ImmutableArray<string> DefaultPatterns =
    [
        "^docker.*", "^cbr.*", "^dummy.*", "^virbr.*", "^lxcbr.*", "^veth.*", "^lo$", "^cali.*", "^tunl.*",
        "^flannel.*", "^kube-ipvs.*", "^cni.*", "^nodelocaldns.*", "^lxc.*",
    ];

    private readonly ImmutableArray<NamePattern> expressions;

    private InterfaceExclusion(ImmutableArray<NamePattern> expressions) => this.expressions = expressions;

    public static InterfaceExclusion None { get; } = new([]);

    /// <summary>The exclusion built from <see cref="DefaultPatterns"/>.</summary>
    public static InterfaceExclusion Default { get; } = new([.. DefaultPatterns.Select(NamePattern.Parse)]);

    /// <summary>
    /// Parses a list of regular expressions. An interface is excluded if any of them matches part of its name.
    /// </summary>
    /// <param name="exclusion">The result. If parsing fails, it contains only the valid patterns.</param>
    /// <param name="error">Describes the first invalid pattern, or is empty on success.</param>
    public static bool TryParse(IEnumerable<string> patterns, out InterfaceExclusion exclusion, out string error)
    {
        var parsed = ImmutableArray.CreateBuilder<NamePattern>();
        error = "";
        foreach (var pattern in patterns)
        {
            try
            {
                parsed.Add(NamePattern.Parse(pattern));
            }
            catch (Exception exception) when (exception is ArgumentException or NotSupportedException)
            {
                if (error.Length == 0)
                    error = $"\"{pattern}\" is not a valid regular expression: {exception.Message}";
            }
        }

        exclusion = new InterfaceExclusion(parsed.ToImmutable());
        return error.Length == 0;
    }

    public InterfaceExclusion Union(InterfaceExclusion other) =>
        new InterfaceExclusion([.. expressions, .. other.expressions]);

    public bool Excludes(string name) => expressions.Any(expression => expression.Matches(name));

    /// <summary>Returns whether both exclusions have the same patterns in the same order.</summary>
    public bool Equals(InterfaceExclusion? other) => other is not null
        && expressions.Select(expression => expression.Text).SequenceEqual(
            other.expressions.Select(expression => expression.Text));

    public override bool Equals(object? obj) => Equals(obj as InterfaceExclusion);

    public override int GetHashCode() => expressions.Length;
}
