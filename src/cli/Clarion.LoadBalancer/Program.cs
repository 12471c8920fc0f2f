using System.CommandLine;
using Clarion.CommandLine;
using Clarion.Components;

var invocation = Invocation.CreateForCurrentProcess();
var root = new RootCommand("The components of Clarion's load balancer.")
{
    new SpeakerCommand(),
    new VipCommand(invocation),
    new ControllerCommand(),
};
HelpPageAction.AttachTo(root, invocation);
return await CommandLineApp.RunAsync(root.Parse(args), invocation, CancellationToken.None);
