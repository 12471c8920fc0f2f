namespace Clarion.CommandLine;

/// <summary>The kinds of names that shell completion reads from the cluster.</summary>
[Flags]
internal enum CompletedNames
{
    None = 0,
    Hosts = 1,
    Services = 2,
    Nodes = 4,
}
