using Clarion.Api.Meta;
using Clarion.Api.Vocabulary;
using Clarion.Migration;
using Clarion.Schemas;
using Clarion.Translation.Ingresses.Classes;

namespace Clarion.Commands.Migrate;

/// <summary>Creates the commands of the section "Next steps", for the input and the cluster of this run.</summary>
/// <param name="files">The files that were written, or null if the manifest went to standard output.</param>
/// <param name="program">The name under which the user runs the CLI.</param>
/// <param name="words">The command line after the program's name, with each option and value as one word.</param>
internal sealed class MigrationSteps(MigrationPlan plan, MigrationFiles? files, string program, List<string> words)
{
    private const string DefaultDirectory = "migration";
    private const string Guide = "https://clarion-lb.dev/guides/migrate-from-ingress-nginx/";

    /// <summary>The options that select the cluster, for Clarion and kubectl.</summary>
    private string Connection => Repeat("--kubeconfig") + Repeat("--context");

    public IEnumerable<string> Create()
    {
        var command = $"{program} {string.Join(' ', RemoveOptions("--output-dir", "--reviewed").Select(Quote))}";
        var reviewed = Quote(FindValue("--reviewed") ?? "reviewed.txt");
        var isOpen = plan.GetExitCode() != ExitCode.Success;
        if (isOpen)
        {
            yield return "Resolve the entries above. List the remaining ones, and copy those that you accept to "
                + $"{reviewed}: touch {reviewed} && {command} --reviewed {reviewed} --list-open";
        }

        var rerun = command + (isOpen ? $" --reviewed {reviewed}" : Repeat("--reviewed"));
        var directory = FindValue("--output-dir") ?? DefaultDirectory;
        var output = files ?? new MigrationFiles(directory);
        if ((isOpen || files is null) && (plan.HasOutput || plan.HelmValues.Count > 0))
            yield return $"Write the plan: {rerun} --output-dir {Quote(directory)}";
        if (plan.HelmValues.ContainsKey("speaker"))
            yield return "Check that no Service gets its IP from Clarion, whose load balancer the values turn off.";
        if (plan.HelmValues.Count > 0)
            yield return CreateHelmStep(Quote(output.ValuesPath));
        if (plan.HasOutput)
            yield return $"Create the objects: kubectl apply -f {Quote(output.ManifestPath)}{Connection}";
        if (isOpen)
            yield return $"Check that no entry remains: {rerun}";
        var cutovers = plan.Objects.Select(item => item.Cutover).OfType<Cutover>().ToList();
        foreach (var step in cutovers.SelectMany(CreateCutoverSteps))
            yield return step;
        if (cutovers.Exists(cutover => cutover.Services.Count > 0))
        {
            yield return "Make the same changes where the Service is defined, and protect it before you remove the old "
                + $"release: {Guide}#step-3-cut-over";
        }
        else if (cutovers.Count > 0)
        {
            yield return $"To keep the IPs of the nodes instead, see {Guide}#host-ports";
        }
        else if (plan.Objects.Select(item => item.Input).Concat(plan.Skipped).Any(item => item.IsCutOver))
        {
            yield return "The cutover is complete. Keep the Service when you remove the old proxy: "
                + $"{Guide}#step-4-remove-ingress-nginx";
        }
        else if (plan.Objects.Any(item => item.Input.Kind is "Ingress" or "HTTPRoute" or "IngressRoute"))
        {
            yield return $"Compare the old proxy with Clarion: {program} migrate verify{Connection}";
        }
    }

    private static string Quote(string word) =>
        word.Length > 0 && word.All(character => char.IsAsciiLetterOrDigit(character) || "-_./:@".Contains(character))
            ? word
            : $"'{word.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    private IEnumerable<string> CreateCutoverSteps(Cutover cutover)
    {
        var addressPath = cutover.HasLoadBalancerIP ? ".status.loadBalancer.ingress[0].ip" : ".spec.clusterIP";
        var oldAddress = cutover.Services is [var first, ..] ? GetAddress(first) : "NODE_IP";
        yield return $"Compare both proxies{(cutover.HasLoadBalancerIP ? "" : " from a node")}: "
            + $"{program} migrate verify{Connection} --old {oldAddress} --new {GetAddress(cutover.OwnService)}";
        var down = plan.Objects.Count(item => item.Lost.Concat(item.Reviewed).Any(loss => loss.IsDown));
        var outage = down == 0 ? "" : $", which takes {Cell.FormatCount(down, "site")} offline";
        if (cutover.Services.Count == 0)
        {
            yield return $"Cut over{outage}. Point your DNS records and port forwards at this IP: "
                + $"echo {GetAddress(cutover.OwnService)}";
            yield return "When the clients have moved, turn ingress-nginx off, and publish the IP in the Ingresses: "
                + $"kubectl annotate{Connection} ingressclass/{cutover.ClassName} "
                + $"{IngressClassAnnotations.WriteNginxStatus}-";
        }

        foreach (var service in cutover.Services)
        {
            var target = GetTarget("service", service);
            var wait = $"kubectl wait {GetTarget("endpointslice", service)}-v4";
            yield return $"Cut over{outage}: kubectl label {target} {ExistingService.Label}={cutover.ClassName} "
                + $"&& {wait} --for=create && {wait} --for='jsonpath={{.endpoints[0].conditions.ready}}=true' "
                + $"&& kubectl patch {target} "
                + $"-p 'spec: {{selector: {{{ExistingService.Label}: {cutover.ClassName}}}}}'";
        }

        string GetTarget(string kind, ObjectKey key) =>
            $"-n {Quote(key.Namespace)}{Connection} {kind}/{Quote(key.Name)}";

        string GetAddress(ObjectKey service) =>
            $"$(kubectl get {GetTarget("service", service)} -o 'jsonpath={{{addressPath}}}')";
    }

    private string CreateHelmStep(string valuesPath)
    {
        var speakers = plan.Skipped.FirstOrDefault(item => item.Kind == "DaemonSet" && item.Namespace == plan.Namespace
            && item.Name.EndsWith("speaker", StringComparison.Ordinal)) ?? new InputObject([]);
        if (speakers.Labels.GetString("helm.toolkit.fluxcd.io/name") is { } name)
            return $"Add the contents of {valuesPath} to spec.values of HelmRelease {name}.";
        var release = speakers.Annotations.GetString("meta.helm.sh/release-name") ?? "clarion";
        return $"Add the contents of {valuesPath} to your values file, and upgrade Helm release {release} "
            + $"in namespace {plan.Namespace} with that file.";
    }

    private string? FindValue(string option) => words.SkipWhile(word => word != option).ElementAtOrDefault(1);

    /// <summary>Returns an option of this run after a space, or an empty string if the user did not pass it.</summary>
    private string Repeat(string option) => FindValue(option) is { } value ? $" {option} {Quote(value)}" : "";

    private IEnumerable<string> RemoveOptions(params string[] options) =>
        words.Where((word, index) => !options.Contains(word) && (index == 0 || !options.Contains(words[index - 1])));
}
