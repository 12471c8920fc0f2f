using Clarion.LabCli;

var invocation = Invocation.CreateForCurrentProcess();
var parsed = LabCommandLine.CreateRoot(invocation).Parse(args);
return await CommandLineApp.RunAsync(parsed, invocation, CancellationToken.None);
