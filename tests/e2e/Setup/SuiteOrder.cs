using Clarion.Tests.E2E.Bgp;
using Clarion.Tests.E2E.Documents;
using Clarion.Tests.E2E.Failures;
using Clarion.Tests.E2E.Families;
using Clarion.Tests.E2E.Gateways;
using Clarion.Tests.E2E.Images;
using Clarion.Tests.E2E.Metrics;
using Clarion.Tests.E2E.Upgrades;
using Clarion.Tests.E2E.Verbs;
using Clarion.Tests.E2E.Walkthrough;
using Clarion.Tests.E2E.WrongInput;
using Xunit.Sdk;
using Xunit.v3;

namespace Clarion.Tests.E2E.Setup;

/// <summary>
/// The order of the suite: first what starts from an empty cluster, last what is hard on it. Each class leaves a
/// cluster that the next one can use, so that any of them also runs alone.
/// </summary>
public sealed class SuiteOrder : ITestCollectionOrderer
{
    private static readonly Type[] Order =
    [
        typeof(ImageTests),
        typeof(TutorialTests),
        typeof(InstallDocumentTests),
        typeof(BgpTests),
        typeof(RoutedTrafficTests),
        typeof(StableFlowTests),
        typeof(ReadingVerbTests),
        typeof(ScrapeTests),
        typeof(GuideTests),
        typeof(FamilyTests),
        typeof(FlowGuideTests),
        typeof(TwoCompaniesTests),
        typeof(ConformanceTests),
        typeof(WrongServiceTests),
        typeof(WrongPoolTests),
        typeof(WrongConfigMapTests),
        typeof(KubeProxyUnhealthyTests),
        typeof(ControllerKilledTests),
        typeof(SpeakerKilledTests),
        typeof(RollingRestartTests),
        typeof(ManifestAppliedAgainTests),
        typeof(ChartTests),
        typeof(FiveFaultsTests),
        typeof(MetalLbTests),
        typeof(NodePoweredOffTests),
        typeof(CableCutTests),
        typeof(ApiServerStoppedTests),
    ];

    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(
        IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection =>
        [.. testCollections.OrderBy(collection => PlaceOf(collection.TestCollectionDisplayName))];

    private static int PlaceOf(string collection) =>
        Array.FindIndex(Order, type => collection.Contains(type.FullName! + " ", StringComparison.Ordinal)) is >= 0
            and var place ? place
            : throw new InvalidOperationException($"{collection} has no place in {nameof(SuiteOrder)}");
}
