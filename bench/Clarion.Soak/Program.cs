using System.Globalization;
using Clarion.Soak;

// Start this program with bench/soak, which prepares the prerequisites.
if (args.Length != 2
    || !int.TryParse(args[0], CultureInfo.InvariantCulture, out var minutes)
    || !int.TryParse(args[1], CultureInfo.InvariantCulture, out var seed)
    || minutes < 1)
{
    await Console.Error.WriteLineAsync("usage: bench/soak [MINUTES [SEED]]");
    return 2;
}

var results = (await SoakScenario.RunAsync(TimeSpan.FromMinutes(minutes), seed, CancellationToken.None)).ToList();
ResultTable.Print(results);
return results.Exists(result => result.IsViolation) ? 1 : 0;
