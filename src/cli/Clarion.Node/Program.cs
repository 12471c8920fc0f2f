using System.CommandLine;
using Clarion.CommandLine;
using Clarion.Components;

var invocation = Invocation.CreateForCurrentProcess();
var root = new RootCommand("Clarion's speaker and VIP agent.")
{
    new SpeakerCommand(),
    new VipCommand(invocation),
};
HelpPageAction.AttachTo(root, invocation);
return await CommandLineApp.RunAsync(root.Parse(args), invocation, CancellationToken.None);
