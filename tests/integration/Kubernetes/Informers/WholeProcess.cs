namespace Clarion.Tests.Integration.Kubernetes.Informers;

/// <summary>Tests that measure what the process holds: beside no other, whose objects would count too.</summary>
[CollectionDefinition(nameof(WholeProcess), DisableParallelization = true)]
public sealed class WholeProcess;
