using Clarion.Tests.Integration.Kubernetes;

namespace Clarion.Tests.Integration.Deploy;

/// <summary>Groups the tests that share one API server with Clarion's CRDs installed.</summary>
[NeedsApiServer]
[CollectionDefinition(nameof(InstalledCrds))]
public sealed class InstalledCrds : ICollectionFixture<InstalledCrdsFixture>;
