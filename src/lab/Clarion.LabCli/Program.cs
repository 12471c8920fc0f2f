using Clarion.LabCli;

var invocation = Invocation.OfThisProcess();
return await Entry.RunAsync(LabEntry.CreateRoot(invocation), args, invocation, CancellationToken.None);
