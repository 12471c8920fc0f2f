using Clarion.Flows.Detours;
using Clarion.Flows.Linux;
using Clarion.Flows.Planning;
using Clarion.Linux.Interop;
using Clarion.Linux.Links;
using Clarion.Speaker.Flows;

namespace Clarion.Speaker.Detours;

/// <summary>The result of checking whether this node supports detours.</summary>
/// <param name="Detail">The error, interface or data plane that prevents detours, if any.</param>
internal sealed record DetourCheck(DetourSupport Support, string? Detail = null)
{
    /// <summary>kube-proxy's masquerade mark in each IP family that can have detours.</summary>
    public IReadOnlyDictionary<IpFamily, uint> Marks { get; private init; } = new Dictionary<IpFamily, uint>();

    /// <summary>Checks the kernel, the data plane and kube-proxy's rules.</summary>
    /// <param name="previous">The last result. The kernel's modules are checked only until they are found.</param>
    public static DetourCheck Run(DetourCheck? previous = null)
    {
        if ((NodeCheck.FindKernelProblem() ?? FindDataPlaneProblem()) is { } problem)
        {
            var detail = problem.Reason == FlowReason.NotEnabled ? "NET_ADMIN is missing" : problem.Detail;
            return new DetourCheck(ToSupport(problem.Reason), detail);
        }

        var marks = new Dictionary<IpFamily, uint>();
        var error = Errno.None;
        foreach (var family in FlowRuleReconciler.Families)
        {
            var isValidated = previous?.Marks.ContainsKey(family) == true;
            var found = KubeProxyRules.FindMasqueradeMark(family);
            // A read fails if kube-proxy changes its rules at the same time.
            if (found is null && isValidated)
                found = KubeProxyRules.FindMasqueradeMark(family);
            if (found is not { } mark)
                continue;
            var errno = isValidated ? Errno.None : NfTables.Validate(DetourRules.CreateSampleTable(family));
            if (errno == Errno.None)
                marks[family] = mark;
            else
                error = errno;
        }

        var rejection = error == Errno.None ? null : $"{error}";
        if (marks.Count > 0)
            return new DetourCheck(DetourSupport.Available, rejection) { Marks = marks };
        return new DetourCheck(
            rejection is null ? DetourSupport.NoKubeProxy : DetourSupport.KernelUnsupported, rejection);
    }

    /// <summary>Finds a data plane that replaces kube-proxy's rules. Cilium can also leave Services to them.</summary>
    private static NodeFlowReport? FindDataPlaneProblem()
    {
        var subnets = KernelAddressTable.Read();
        return InterfaceIndexes.Find(NodeCheck.CiliumInterface) is null
            ? NodeCheck.FindDataPlaneProblem(subnets)
            : NodeCheck.FindIpvs(subnets);
    }

    private static DetourSupport ToSupport(FlowReason reason) => reason switch
    {
        FlowReason.NotEnabled or FlowReason.NetfilterDenied => DetourSupport.NoPermission,
        FlowReason.IpvsDataPlane => DetourSupport.Ipvs,
        FlowReason.ForeignDataPlane => DetourSupport.NoKubeProxy,
        _ => DetourSupport.KernelUnsupported,
    };
}
