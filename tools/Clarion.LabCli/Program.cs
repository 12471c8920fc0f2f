using Clarion.LabCli;

var invocation = Invocation.CreateForCurrentProcess();
return await CommandLineApp.RunAsync(LabCommandLine.CreateRoot(invocation), args, invocation, CancellationToken.None);
