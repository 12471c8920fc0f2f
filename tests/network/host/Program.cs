using Clarion.LabHost;

// Runs inside a network namespace; the tests talk to it over standard input and output, and it ends with its input.
return args switch
{
    ["announce", .. var options] => await AnnounceVerb.RunAsync(options),
    ["bgp"] => await BgpVerb.RunAsync(),
    ["listen", var name, var protocol] => await ListenVerb.RunAsync(name, protocol),
    ["join", var name, var count] => JoinVerb.Run(name, int.Parse(count, null)),
    ["send", var name] => await SendVerb.RunAsync(name),
    ["flood", var name, var target, var count, var perSecond] =>
        FloodVerb.Run(name, target, int.Parse(count, null), int.Parse(perSecond, null)),
    _ => throw new ArgumentException(
        "announce [EXCLUDED...] | bgp | listen INTERFACE arp|ndp | join INTERFACE COUNT | send INTERFACE | "
        + "flood INTERFACE TARGET COUNT PER-SECOND"),
};
