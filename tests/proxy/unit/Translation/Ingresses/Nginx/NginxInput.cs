using Clarion.Api.Meta;
using Clarion.Translation.Ingresses.Nginx;

namespace Clarion.Tests.Unit.Translation.Ingresses.Nginx;

internal static class NginxInput
{
    /// <summary>Reads the annotations of the Ingress shop/www.</summary>
    /// <param name="text">
    /// NAME=VALUE pairs separated by " | ". A name without a slash gets the prefix of ingress-nginx.
    /// </param>
    public static NginxSettings Read(string text) => NginxAnnotations.Read(
        new ObjectKey("shop", "www"),
        text.Split(" | ").Select(pair => pair.Split('=', 2)).ToDictionary(pair => Expand(pair[0]), pair => pair[1]));

    public static NginxSettings ReadValid(string text)
    {
        var settings = Read(text);
        Assert.Empty(settings.Problems);
        return settings;
    }

    public static string Expand(string name) =>
        name.Contains('/', StringComparison.Ordinal) ? name : NginxAnnotations.Prefix + name;
}
