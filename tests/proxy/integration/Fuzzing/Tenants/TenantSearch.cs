namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>Searches for the tenant with the highest cost per byte, and checks each candidate on the way.</summary>
/// <remarks>
/// <list type="number">
/// <item>Generate small random tenants, which are quick to measure, and keep the most expensive ones.</item>
/// <item>Mutate those, and again keep the most expensive ones.</item>
/// <item>Remove everything from the best one that does not contribute to its cost, and mutate the rest.</item>
/// <item>Scale it up, so that work that grows faster than the input exceeds the limit of the oracle.</item>
/// </list>
/// The seed selects the kinds and the limits. An odd seed maximizes allocated bytes, which are
/// nearly the same in every run. An even seed maximizes CPU time, which also finds loops that do not allocate.
/// </remarks>
internal sealed class TenantSearch
{
    private const int PopulationSize = 4;
    private const int SmallBytes = 8 * 1024;
    private const int MediumBytes = 128 * 1024;
    private const int LargeBytes = 1024 * 1024;

    /// <summary>The average CPU time for a step. A stage ends early if its candidates are more expensive.</summary>
    private const double CpuSecondsPerStep = 0.03;

    private static readonly int[] LimitDivisors = [4, 4, 50, 1, 50];

    private readonly int seed;
    private readonly Random random;
    private readonly TenantMutator mutator;
    private readonly string[] kinds;
    private readonly int limitDivisor;
    private readonly CostOracle oracle;
    private List<Candidate> population = [];

    /// <summary>The cost without any tenant. If it counted, an empty tenant could have the best fitness.</summary>
    private double fixedScore;

    public TenantSearch(int seed)
    {
        this.seed = seed;
        random = new Random(seed);
        mutator = new TenantMutator(random);
        kinds = (seed % 3) switch
        {
            0 => ["Ingress", "Ingress"],
            1 => ["Ingress", "Ingress", "TrafficPolicy"],
            _ => ["Gateway", "HTTPRoute", .. random.GetItems([.. TenantSchemas.Tenant.Fields.Keys], 3)],
        };
        limitDivisor = LimitDivisors[seed % LimitDivisors.Length];
        oracle = new CostOracle(limitDivisor);
    }

    private bool MaximizesCpuTime => seed % 2 == 0;

    /// <summary>Runs the search and describes the most expensive tenant. A finding fails the test.</summary>
    /// <param name="steps">The number of mutations of small tenants, to which the other stages are related.</param>
    public string Run(int steps)
    {
        // The first measurement includes JIT compilation, which must not use up the time of a stage.
        var warmUp = Evaluate(mutator.Create(kinds, SmallBytes));
        var empty = mutator.Simplify(warmUp.Tenant, _ => true);
        fixedScore = Math.Min(GetScore(Evaluate(empty)), GetScore(Evaluate(empty)));
        RunStage(steps / 2, SmallBytes, () => mutator.Create(kinds, SmallBytes));
        RunStage(steps, SmallBytes, () => mutator.Mutate(PickParent(), SmallBytes));
        SimplifyBest(steps);
        RunStage(steps / 2, SmallBytes, () => mutator.Mutate(ScaleParent(SmallBytes), SmallBytes));
        RunStage(steps, MediumBytes, () => ScaleParent(MediumBytes));
        RunStage(steps / 2, LargeBytes, () => ScaleParent(LargeBytes));
        var best = population[0];
        return $"Seed {seed}: {best.Bytes} bytes took {best.Cost}, which is {best.Ratio:F1} times the "
            + $"normal cost. {Describe(best.Tenant)}";
    }

    private Template PickParent() => population[random.Next(random.Next(population.Count) + 1)].Tenant;

    /// <summary>Grows a tenant gradually, so that a fault is found before one measurement takes minutes.</summary>
    private Template ScaleParent(int maxBytes)
    {
        var parent = PickParent();
        return mutator.Scale(parent, (int)Math.Min(4 * parent.EstimateBytes(), maxBytes));
    }

    private double GetScore(Candidate entry) =>
        (MaximizesCpuTime ? entry.Cost.CpuSeconds : entry.Cost.AllocatedBytes) - fixedScore;

    private void SimplifyBest(int steps)
    {
        var end = Cost.ReadCpuSeconds() + (steps * CpuSecondsPerStep);
        var minScore = 0.75 * Math.Min(GetScore(population[0]), GetScore(Evaluate(population[0].Tenant)));
        // Below the fixed cost, noise would decide which parts are removed.
        if (minScore < fixedScore)
            return;
        var simplified = mutator.Simplify(population[0].Tenant, IsExpensive);
        population = [Evaluate(simplified)];

        bool IsExpensive(Template tenant) =>
            Cost.ReadCpuSeconds() < end && GetScore(Evaluate(tenant, GetScore, minScore)) >= minScore;
    }

    private void RunStage(int steps, int maxBytes, Func<Template> createTenant)
    {
        var end = Cost.ReadCpuSeconds() + (steps * CpuSecondsPerStep);
        for (var step = 0; step < steps && Cost.ReadCpuSeconds() < end; step++)
        {
            var tenant = createTenant();
            if (population.Exists(known => known.Tenant.ToString() == tenant.ToString()))
                continue;
            var candidate = Evaluate(tenant, GetFitness, population.Select(GetFitness).LastOrDefault());
            population = [.. population.Prepend(candidate).OrderByDescending(GetFitness).Take(PopulationSize)];
        }

        // The added size keeps noise from favoring a tiny tenant.
        double GetFitness(Candidate entry) => GetScore(entry) / (entry.Bytes + Math.Min(maxBytes, MediumBytes));
    }

    /// <summary>
    /// Measures a tenant again if it reaches a rating, so that a garbage collection does not make it look expensive.
    /// </summary>
    private Candidate Evaluate(Template tenant, Func<Candidate, double> rate, double minRating)
    {
        var first = Evaluate(tenant);
        return MaximizesCpuTime && rate(first) >= minRating ? new[] { first, Evaluate(tenant) }.MinBy(rate)! : first;
    }

    private Candidate Evaluate(Template tenant)
    {
        try
        {
            var trial = oracle.Check(tenant.Render());
            return new Candidate(tenant, trial.Bytes, trial.ProxyCost, oracle.EstimateRatio(trial));
        }
        catch (Exception exception)
        {
            // Measurements steer the search, so the seed alone may not lead to the same tenant again.
            throw new InvalidOperationException($"Seed {seed} has a finding. {Describe(tenant)}", exception);
        }
    }

    private string Describe(Template tenant) =>
        $"The limits are 1/{limitDivisor} of the defaults, and the tenant is {tenant}.";

    private sealed record Candidate(Template Tenant, long Bytes, Cost Cost, double Ratio);
}
