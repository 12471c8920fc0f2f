namespace Clarion.Tests.Network.Lab;

/// <summary>
/// The collection of tests that run a complete lab. They do not run in parallel, because a starting lab uses all CPUs,
/// and speakers that are starved of CPU time declare each other dead.
/// </summary>
[CollectionDefinition(nameof(FullLabTestGroup), DisableParallelization = true)]
public sealed class FullLabTestGroup;
