using System.Globalization;
using System.Text.Json.Nodes;
using Clarion.Api.Networking;

namespace Clarion.Migration.Sources.Ingresses;

/// <summary>Reads the keys of ingress-nginx's ConfigMap, and reports those that nothing has read.</summary>
/// <param name="usesDefaults">Whether a missing key has ingress-nginx's default if Clarion's differs.</param>
internal sealed class NginxConfigReader(NginxInstallation installation, ObjectReport report, bool usesDefaults)
{
    private static readonly Dictionary<string, string> Defaults = new(StringComparer.Ordinal)
    {
        ["hsts-max-age"] = "31536000",
        ["proxy-body-size"] = "1m",
        ["proxy-connect-timeout"] = "5",
        ["proxy-read-timeout"] = "60",
        ["proxy-send-timeout"] = "60",
    };

    private readonly HashSet<string> readKeys = [];

    /// <summary>The settings that are not converted. <see cref="ConfigJudge"/> adds them to the report.</summary>
    public List<LostSetting> Problems { get; } = [];

    /// <summary>Returns the value of a key as text. A missing or empty key results in its default or null.</summary>
    public string? Take(string key)
    {
        readKeys.Add(key);
        return Format(installation.Config[key]) is { Length: > 0 } text ? text : FindDefault(key);
    }

    /// <summary>Returns a value that Go's <c>strconv.ParseBool</c> accepts. Any other value is reported.</summary>
    public bool? TakeBoolean(string key)
    {
        var isFirstRead = !readKeys.Contains(key);
        if (Take(key) is not { } text)
            return null;
        var value = AnnotationSyntax.ParseBoolean(text);
        if (value is null && isFirstRead)
            Lose(key, $"\"{text}\" is not a Boolean, so ingress-nginx uses its default.", "Use true or false.");
        return value;
    }

    public string[] TakeList(string key, char separator = ',') =>
        Take(key)?.Split([separator, '\n'], StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries)
            ?? [];

    /// <summary>Returns a list of CIDRs, in which each single IP has its full prefix length.</summary>
    public List<string> TakeCidrs(string key) =>
    [
        .. TakeList(key).Select(text => IpAddress.TryParse(text, out var ip) ? $"{ip}/{ip.BitCount}" : text),
    ];

    /// <summary>Returns a number that is not negative. Any other value is reported.</summary>
    public int? TakeNumber(string key)
    {
        if (Take(key) is not { } text)
            return null;
        if (int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number))
            return number;
        Lose(key, $"\"{text}\" is not a number, so ingress-nginx uses its default.", "Use a number without a unit.");
        return FindDefault(key) is { } fallback ? int.Parse(fallback, CultureInfo.InvariantCulture) : null;
    }

    public void Lose(string key, string reason, string alternative, LossImpact impact = LossImpact.Setting) =>
        Problems.Add(LostSetting.Create(installation.GetField(key), reason, alternative, impact));

    /// <summary>Records a problem that does not belong to a single key.</summary>
    public void LoseConfig(string reason, string alternative, LossImpact impact = LossImpact.Setting) =>
        Problems.Add(LostSetting.Create(installation.Path, reason, alternative, impact));

    public void ReportUnreadKeys()
    {
        foreach (var (key, value) in installation.Config.Where(entry => !readKeys.Contains(entry.Key)))
        {
            var text = Format(value);
            if (NginxConfigKeys.Classify(key, text) is not var (impact, detail, fix))
                report.Notes.Add($"ingress-nginx v1.15 ignores the unknown key {key} too, so you can remove it.");
            else if (impact == LossImpact.Tuning)
                Lose(key, detail, fix, impact);
            else
                Lose(key, SettingValues.Append(detail, key, $"{value}", impact != LossImpact.NotChecked), fix, impact);
        }
    }

    private string? FindDefault(string key) => usesDefaults ? Defaults.GetValueOrDefault(key) : null;

    /// <summary>Helm values can have numbers and Booleans, which the chart converts to strings.</summary>
    private static string Format(JsonNode? value) => value?.ToString().Trim() ?? "";
}
