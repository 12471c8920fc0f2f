using System.Text.Json.Nodes;
using Clarion.Kubernetes.Yaml;
using Clarion.Vip;

namespace Clarion.Commands.Vips;

/// <summary>Formats the files that make the kubelet or systemd run <c>clarion vip</c>.</summary>
/// <param name="arguments">The command-line form of the options, without control characters.</param>
internal sealed class VipManifest(VipOptions options, IReadOnlyList<string> arguments, string image)
{
    private const string Labels = "{app.kubernetes.io/name: clarion-vip}";

    /// <summary>Returns the paths of the files that the agent reads.</summary>
    public static List<string> GetFiles(VipOptions options) =>
    [
        .. new[] { options.KeyFile, options.ClientCertificateFile, options.ClientKeyFile }.OfType<string>().Distinct(),
    ];

    public string FormatStaticPod() => $"""
        apiVersion: v1
        kind: Pod
        metadata:
          name: clarion-vip
          namespace: kube-system
          labels: {Labels}
        spec:
          # The kubelet does not resolve the priority class of a static pod.
          priority: 2000001000
        {Indent(2, FormatPodSpec())}

        """;

    public string FormatDaemonSet() => $$"""
        apiVersion: apps/v1
        kind: DaemonSet
        metadata:
          name: clarion-vip
          namespace: kube-system
          labels: {{Labels}}
        spec:
          minReadySeconds: 10
          selector:
            matchLabels: {{Labels}}
          template:
            metadata:
              labels: {{Labels}}
            spec:
              affinity:
                nodeAffinity:
                  requiredDuringSchedulingIgnoredDuringExecution:
                    nodeSelectorTerms:
                    - matchExpressions:
                      - {key: node-role.kubernetes.io/control-plane, operator: Exists}
              tolerations:
              - operator: Exists
        {{Indent(6, FormatPodSpec())}}

        """;

    public string FormatSystemdUnit() => $"""
        [Unit]
        Description=Clarion virtual IP for the Kubernetes API server
        Wants=network-online.target
        After=network-online.target
        StartLimitIntervalSec=0

        [Service]
        ExecStart=clarion vip {string.Join(' ', arguments.Select(QuoteForSystemd))}
        Restart=always
        RestartSec=2
        TimeoutStopSec=10
        OOMScoreAdjust=-997
        CapabilityBoundingSet=CAP_NET_ADMIN CAP_NET_RAW
        NoNewPrivileges=yes
        ProtectSystem=strict
        ProtectHome=read-only
        ProtectKernelTunables=yes
        ProtectControlGroups=yes
        PrivateDevices=yes
        RestrictAddressFamilies=AF_INET AF_INET6 AF_NETLINK AF_PACKET
        RestrictNamespaces=yes

        [Install]
        WantedBy=multi-user.target

        """;

    private static string Indent(int columns, params IEnumerable<string> blocks) => string.Join(
        '\n', blocks.SelectMany(block => block.Split('\n')).Select(line => new string(' ', columns) + line));

    private static string QuoteForYaml(string text) => YamlText.Write(JsonValue.Create(text)).TrimEnd('\n');

    /// <summary>Prevents variable expansion. The kubelet and systemd both read <c>$$</c> as <c>$</c>.</summary>
    private static string EscapeVariables(string argument) => argument.Replace("$", "$$", StringComparison.Ordinal);

    /// <summary>Quotes an argument as described under "Command lines" in systemd.service(5).</summary>
    private static string QuoteForSystemd(string argument)
    {
        var escaped = EscapeVariables(argument)
            .Replace("%", "%%", StringComparison.Ordinal)
            .Replace("\\", "\\\\", StringComparison.Ordinal)
            .Replace("\"", "\\\"", StringComparison.Ordinal);
        return $"\"{escaped}\"";
    }

    private static string FormatMount(string path, int index) => $"""
        - name: file-{index}
          mountPath: {QuoteForYaml(path)}
          readOnly: true
        """;

    /// <summary>Formats a volume with a single file, because its folder also holds the cluster's credentials.</summary>
    private static string FormatVolume(string path, int index) => $"""
        - name: file-{index}
          hostPath:
            path: {QuoteForYaml(path)}
            type: File
        """;

    private string FormatPodSpec() => $$"""
        priorityClassName: system-node-critical
        hostNetwork: true
        automountServiceAccountToken: false
        enableServiceLinks: false
        terminationGracePeriodSeconds: 10
        containers:
        - name: vip
          image: {{QuoteForYaml(image)}}
          imagePullPolicy: IfNotPresent
          args:
          - vip
        {{Indent(2, arguments.Select(argument => "- " + QuoteForYaml(EscapeVariables(argument))))}}
          ports:
          - name: status
            containerPort: {{options.StatusPort}}
          readinessProbe:
            httpGet: {host: 127.0.0.1, port: status, path: /readyz}
            periodSeconds: 5
            timeoutSeconds: 5
          livenessProbe:
            httpGet: {host: 127.0.0.1, port: status, path: /healthz}
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests: {cpu: 100m, memory: 64Mi}
          securityContext:
            # Kubernetes grants added capabilities only to UID 0.
            runAsUser: 0
            capabilities: {drop: [ALL], add: [NET_ADMIN, NET_RAW]}
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            seccompProfile: {type: RuntimeDefault}
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts:
        {{Indent(2, GetFiles(options).Select(FormatMount))}}
        volumes:
        {{Indent(0, GetFiles(options).Select(FormatVolume))}}
        """;
}
