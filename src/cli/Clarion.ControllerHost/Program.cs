using Clarion.Commands.Components;

var invocation = Invocation.CreateForCurrentProcess();
var root = new RootCommand("Clarion's controller.") { new ControllerCommand() };
HelpPageAction.AttachTo(root, invocation);
return await CommandLineApp.RunAsync(root.Parse(args), invocation, CancellationToken.None);
