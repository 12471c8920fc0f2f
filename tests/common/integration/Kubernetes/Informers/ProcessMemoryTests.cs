namespace Clarion.Tests.Integration.Kubernetes.Informers;

/// <summary>
/// The collection of tests that measure process memory. These tests run alone, so that allocations by other tests are
/// not counted.
/// </summary>
[CollectionDefinition(nameof(ProcessMemoryTests), DisableParallelization = true)]
public sealed class ProcessMemoryTests;
