using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using Clarion.Api.Views;
using Clarion.Hosting.Http;
using Clarion.Inputs;
using Clarion.Kubernetes.Client;

namespace Clarion.Inspection;

/// <summary>A question that speakers answer, through the API server.</summary>
/// <param name="Path">Where they answer it.</param>
/// <param name="Type">What they answer.</param>
internal sealed record SpeakerQuery<TView>(string Path, JsonTypeInfo<TView> Type)
    where TView : SpeakerView
{
    /// <summary>The speakers' port for health and questions, where nobody chose another one.</summary>
    private const int DefaultPort = 17472;

    /// <summary>A node that is cut off must not keep the answer from anyone.</summary>
    private static readonly TimeSpan AskTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Asks some speakers: one request for a token, and one for each of them.</summary>
    /// <returns>What was said, by node, and who could not be asked and why, as sentences.</returns>
    public async Task<(IReadOnlyList<TView> Answers, IReadOnlyList<string> Gaps)> AskAsync(
        ClusterSession session, IReadOnlyList<RolePod> pods, CancellationToken cancellationToken)
    {
        if (pods.Count == 0)
            return ([], []);
        session.Progress.Say("querying the speakers");
        if (!(await ViewerToken.GetAsync(session, AskTimeout, cancellationToken)).TryGet(out var token, out var error))
            return ([], [$"The speakers were not queried: {error.Message}"]);
        var answers = await Task.WhenAll(pods.Select(pod => AskAsync(session.Client, pod, token, cancellationToken)));
        var views = answers.Select(answer => answer.View).OfType<TView>().ToList();
        var omissions = views.Where(view => view.OmittedCount > 0).Select(view =>
            $"The speaker on {view.Node} left out {view.OmittedCount} addresses, interfaces or decisions");
        // While speakers are replaced, a node may have two.
        var byNode = views.GroupBy(view => view.Node).OrderBy(node => node.Key, StringComparer.Ordinal);
        return ([.. byNode.Select(node => node.Last())], [.. GapsOf(answers), .. omissions]);
    }

    private async Task<(RolePod Pod, TView? View, ApiError? Error)> AskAsync(
        KubernetesClient client, RolePod pod, string token, CancellationToken cancellationToken)
    {
        var headers = new Dictionary<string, string> { [ViewerGate.TokenHeader] = token };
        var result = await client.AskPodAsync(
            (pod.Object.Metadata.Key, PortOf(pod)), Path, headers, Type, AskTimeout,
            cancellationToken);
        // Which node it is, the API server knows better than whoever answers.
        return result.TryGet(out var view, out var error)
            ? (pod, view with { Node = pod.Node! }, null) : (pod, null, error);
    }

    private static int PortOf(RolePod pod) =>
        int.TryParse(
            RoleContainer.Option(pod.Object, "--health-probe-port"), CultureInfo.InvariantCulture, out var port)
            ? port
            : DefaultPort;

    /// <summary>What all of them have in common is said once.</summary>
    private static IEnumerable<string> GapsOf((RolePod Pod, TView? View, ApiError? Error)[] answers)
    {
        var failed = answers.Where(answer => answer.Error is not null).ToList();
        return failed.Find(answer => answer.Error!.Reason == ApiErrorReason.Forbidden) is { Error: { } forbidden }
            ? [$"The speakers were not queried: {forbidden.Message}. docs/cli.md has such a Role, and says what else "
                + "it allows"]
            : failed.Select(answer => $"The speaker on {answer.Pod.Node} was not queried: {answer.Error!.Message}");
    }
}
