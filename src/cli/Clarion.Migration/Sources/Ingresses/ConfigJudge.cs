namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Judges the unconverted settings of ingress-nginx. A key stops working if a site depends on it.</summary>
/// <param name="report">The report on the object that has the settings.</param>
internal sealed class ConfigJudge(
    NginxInstallation installation, ObjectReport report, IReadOnlyList<LostSetting> problems)
{
    /// <summary>Adds the verdicts to the report. Call this method once, with the outages of all sites.</summary>
    public void Report(IReadOnlyList<Outage> outages) =>
        report.Lost.AddRange(problems.Select(problem => Judge(problem, outages)));

    /// <summary>Returns the setting whose loss causes an outage, or null.</summary>
    public LossCause? FindCause(Outage outage) => problems.FirstOrDefault(problem => Causes(problem, outage)) is { } key
        ? new LossCause(report.Input, report.GetId(key))
        : null;

    private LostSetting Judge(LostSetting problem, IReadOnlyList<Outage> outages) =>
        outages.Any(outage => Causes(problem, outage)) ? problem with { Impact = LossImpact.StopsWorking } : problem;

    private bool Causes(LostSetting problem, Outage outage) => problem.Impact == LossImpact.Setting
        && outage.ConfigKey is { } key && problem.Diagnostic.Field == installation.GetField(key);
}
