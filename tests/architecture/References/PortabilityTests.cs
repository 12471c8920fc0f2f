using Mono.Cecil;

namespace Clarion.Tests.Architecture.References;

/// <summary>
/// Checks that the CLI reaches no Linux-only code on macOS and Windows. The search follows all calls from Main. It
/// skips the methods that are marked as Linux-only, because the compiler verifies their callers' checks (CA1416).
/// </summary>
public sealed class PortabilityTests
{
    /// <summary>The actions of the components, which the CLI rejects on other operating systems.</summary>
    private static readonly string[] ComponentActions =
    [
        "ComponentCommand.RunAsync", "ControllerCommand.CreateComponent", "SpeakerCommand.CreateComponent",
        "GatewayControllerCommand.CreateComponent", "GatewayProxyCommand.RunAsync", "VipCommand.RunAsync",
    ];

    [Fact]
    public void Commands_other_than_the_components_reach_no_Linux_only_code() => Rule.AssertNoViolations(
        FindLinuxOnlyCalls(method => IsMarkedAsPlatformSpecific(method) || IsComponentAction(method)));

    [Fact]
    public void Search_finds_the_Linux_only_code_behind_the_platform_checks()
    {
        var calls = string.Join('\n', FindLinuxOnlyCalls(IsComponentAction));
        Assert.All(
            ["KernelAddressTable.Read", "TcpInfo.", "EchoSender.", "Invocation.", "Terminal."],
            name => Assert.Contains(name, calls, StringComparison.Ordinal));
    }

    /// <summary>Returns one chain of callers for each reachable method that needs Linux.</summary>
    private static List<string> FindLinuxOnlyCalls(Func<MethodDefinition, bool> isSkipped)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(AppContext.BaseDirectory);
        var main = resolver.Resolve(AssemblyNameReference.Parse("clarion")).EntryPoint;
        var chains = new Dictionary<MethodDefinition, string> { [main] = GetName(main) };
        var pending = new Queue<MethodDefinition>([main]);
        while (pending.TryDequeue(out var method))
        {
            foreach (var callee in GetCallees(method).Where(callee => !isSkipped(callee)))
            {
                if (chains.TryAdd(callee, $"{GetName(callee)} < {chains[method]}"))
                    pending.Enqueue(callee);
            }
        }

        return [.. chains.Where(entry => NeedsLinux(entry.Key)).Select(entry => entry.Value)];
    }

    /// <summary>Returns the direct callees, and the virtual methods and initializers of the types in use.</summary>
    private static IEnumerable<MethodDefinition> GetCallees(MethodDefinition method)
    {
        var members = GetOperands(method).OfType<MemberReference>()
            .Where(member => member.DeclaringType is { IsArray: false } type
                && type.Scope.Name.StartsWith("clarion", StringComparison.OrdinalIgnoreCase))
            .ToList();
        // An async method sets the fields of its state machine, whose MoveNext method is virtual.
        var indirect = members.SelectMany(member => member.DeclaringType.Resolve().Methods)
            .Where(candidate => candidate.IsVirtual || candidate is { IsConstructor: true, IsStatic: true });
        return members.OfType<MethodReference>().Select(callee => callee.Resolve()).Concat(indirect).Distinct();
    }

    private static bool NeedsLinux(MethodDefinition method) =>
        method.IsPInvokeImpl || GetOperands(method).Any(operand => operand switch
        {
            string text => text.Split('/') is ["", "proc" or "sys" or "dev", ..],
            MethodReference { Name: "GetRawSocketOption" or "SetRawSocketOption" } => true,
            MethodReference { Name: ".ctor", DeclaringType.Name: "SafeFileHandle" or "SafeSocketHandle" } => true,
            _ => false,
        });

    private static bool IsMarkedAsPlatformSpecific(MethodDefinition method) => method.CustomAttributes.Any(
        attribute => attribute.AttributeType.Name == nameof(System.Runtime.Versioning.SupportedOSPlatformAttribute));

    private static bool IsComponentAction(MethodDefinition method) => ComponentActions.Contains(GetName(method));

    private static IEnumerable<object> GetOperands(MethodDefinition method) =>
        method.HasBody ? method.Body.Instructions.Select(instruction => instruction.Operand) : [];

    private static string GetName(MethodDefinition method) => $"{method.DeclaringType.Name}.{method.Name}";
}
