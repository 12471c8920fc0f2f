namespace Clarion.Tests.Network.Lab;

/// <summary>
/// Tests that run whole labs. They run alone, because a starting lab uses all CPUs, and speakers that get no CPU time
/// consider each other dead.
/// </summary>
[CollectionDefinition(nameof(WholeLabs), DisableParallelization = true)]
public sealed class WholeLabs;
