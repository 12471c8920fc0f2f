using Clarion.Translation.Views;

namespace Clarion.Inspection.Sites;

/// <summary>Describes who may send a request to a rule, in one line.</summary>
internal static class LoginText
{
    /// <summary>Returns the protection of a rule of a site, with the providers and the lists of its logins.</summary>
    public static string Describe(Site site, ServedRule rule)
    {
        if (site.ServesLogin(rule))
            return $"{rule.Protection} (pages of the login)";
        return site.Served.GetLogins(rule).ToList() switch
        {
            [] => rule.Protection,
            [var only] when only.Kind == rule.Protection => Describe(only),
            var logins => DescribeDetails(rule, logins),
        };
    }

    private static string DescribeDetails(ServedRule rule, List<ServedLogin> logins)
    {
        var details = logins.Where(login => Describe(login) != login.Kind).Select(Describe).ToList();
        return details.Count == 0 ? rule.Protection : $"{rule.Protection} ({string.Join("; ", details)})";
    }

    private static string Describe(ServedLogin login)
    {
        var provider = login.Issuer is null ? "" : $" with {login.Issuer}";
        var users = login.Allow is null ? "" : $" for {Cell.FormatList(login.Allow)}";
        var skipped = login.SkippedRanges is null ? "" : $", skipped for {Cell.FormatList(login.SkippedRanges)}";
        return login.Kind + provider + users + skipped;
    }
}
