using System.Globalization;
using Xunit.Sdk;
using Xunit.v3;

namespace Clarion.Tests.E2E.Setup;

/// <summary>
/// Runs classes and tests in alphabetical order, so that every clone runs them in the same order. If the environment
/// variable <c>CLARION_SHUFFLE_SEED</c> is set, the order is shuffled to check that no test depends on it.
/// </summary>
public sealed class TestOrderer : ITestCollectionOrderer, ITestClassOrderer, ITestMethodOrderer, ITestCaseOrderer
{
    public IReadOnlyCollection<TCollection> OrderTestCollections<TCollection>(
        IReadOnlyCollection<TCollection> testCollections)
        where TCollection : ITestCollection =>
        Order(testCollections, collection => collection.TestCollectionDisplayName);

    public IReadOnlyCollection<TClass?> OrderTestClasses<TClass>(IReadOnlyCollection<TClass?> testClasses)
        where TClass : notnull, ITestClass =>
        Order(testClasses, testClass => testClass?.TestClassName ?? "");

    public IReadOnlyCollection<TMethod?> OrderTestMethods<TMethod>(IReadOnlyCollection<TMethod?> testMethods)
        where TMethod : notnull, ITestMethod =>
        Order(testMethods, method => method?.MethodName ?? "");

    public IReadOnlyCollection<TTestCase> OrderTestCases<TTestCase>(IReadOnlyCollection<TTestCase> testCases)
        where TTestCase : notnull, ITestCase =>
        Order(testCases, test => test.TestCaseDisplayName);

    private static T[] Order<T>(IEnumerable<T> items, Func<T, string> getName)
    {
        var ordered = items.OrderBy(getName, StringComparer.Ordinal).ToArray();
        if (Environment.GetEnvironmentVariable("CLARION_SHUFFLE_SEED") is { Length: > 0 } seed)
            new Random(int.Parse(seed, CultureInfo.InvariantCulture)).Shuffle(ordered);
        return ordered;
    }
}
