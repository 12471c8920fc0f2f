using System.CommandLine.Parsing;

namespace Clarion.Commands.Check;

/// <summary>Implements <c>clarion check</c>, which tests sites and load balancer IPs with real packets.</summary>
internal static class CheckCommand
{
    public static Command Create(Invocation invocation)
    {
        var namespaceFilter = new NamespaceFilter("Namespace of the objects to check. Default: all namespaces.");
        var noConnect = new Setting<bool>(
            "--no-connect", null, "Open no connections. Use it on a machine that is not a client of the IPs.", false,
            OptionParsers.ParseFlag);
        var subject = new Argument<CheckArgument?>("subject")
        {
            HelpName = "OBJECT",
            Arity = ArgumentArity.ZeroOrOne,
            CustomParser = ParseSubject,
            Description = "A hostname, a URL, a Service (NAME, NAMESPACE/NAME or svc/NAME), ingress/NAME, "
                + "httproute/NAME or a load balancer IP. Default: the installation, all Services and all sites.",
        };
        var command = new QueryCommand(
            invocation,
            ("check", "Check that everything works, and test the sites and IPs with real packets.",
                ["clarion check", "clarion check shop.example.com", "clarion check https://shop.example.com/cart",
                    "clarion check ingress/shop/www", "clarion check shop/web --verbose",
                    "clarion check 192.0.2.10 --no-connect -o json"]),
            (session, parsed, cancellationToken) => CheckRetry.RunAsync(
                session,
                cluster => new CheckRunner(session, cluster, !parsed.GetValue(noConnect), cancellationToken),
                runner => runner.RunAsync(parsed.GetValue(subject), namespaceFilter.GetValue(parsed)),
                cancellationToken))
        {
            SendsProbes = true,
            Details =
            [
                "For each IP, the command checks (1) that the Service has ready endpoints, (2) that only the owner "
                + "replies to ARP or NDP, (3) that the owner accepts TCP SYNs from another node, (4) that each BGP "
                + "node and the router do so, and (5) that this machine can connect. Steps 3 to 5 also send "
                + "full-size packets, and step 5 sends a TLS ClientHello. Only an object that you name gets an HTTP "
                + "request.",
                "For a hostname or a URL, the command follows the site from DNS to the pods, checks its IPs, and opens "
                + "it like a browser: it sends GET requests to http:// and https://, keeps cookies, and follows "
                + "redirects among the cluster's sites. For an Ingress or a route, it does so for each host.",
                "The exit code is 0 if the path was verified, 1 if a step failed or a problem was found, and 4 "
                + "if nothing failed but the path could not be verified.",
            ],
        };
        command.RemoveWatchOption();
        command.Add(subject);
        command.Completions[subject] = CompletedNames.Hosts | CompletedNames.Services;
        command.Options.Insert(0, noConnect);
        command.AddVerboseOption();
        namespaceFilter.AddTo(command);
        return command;
    }

    private static CheckArgument? ParseSubject(ArgumentResult result)
    {
        var text = result.Tokens[0].Value;
        var argument = CheckArgument.Parse(text);
        if (argument is null)
        {
            result.AddError(
                $"Invalid object \"{text}\". Use a hostname, a URL, NAME, NAMESPACE/NAME, ingress/NAME or an IP.");
        }

        return argument;
    }
}
