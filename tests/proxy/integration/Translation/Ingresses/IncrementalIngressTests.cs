using Clarion.Api.Core;
using Clarion.Api.Meta;
using Clarion.Api.Networking;
using Clarion.Api.Vocabulary;
using Clarion.GatewayController.Ingresses;
using Clarion.Primitives;
using Clarion.Routing.Distribution;
using Clarion.Routing.Matching;
using Clarion.Routing.Snapshots;
using Clarion.Translation;
using Clarion.Translation.Ingresses;
using Clarion.Translation.Inputs;
using Clarion.Translation.Results;
using static Clarion.Tests.Integration.Proxy.Support.IngressCluster;

namespace Clarion.Tests.Integration.Proxy.Translation.Ingresses;

/// <summary>Tests the inputs and results of the Ingress translation, and what a change costs.</summary>
public sealed class IncrementalIngressTests : IAsyncDisposable
{
    private static readonly string[] Hosts = ["", "a.example", "b.example", "*.example"];
    private static readonly string[] Paths =
    [
        "Prefix /", "Prefix /", "Exact /", "Exact /a", "Prefix /a", "ImplementationSpecific /a/", "Prefix /(a|b).*",
        "Exact /(a|b).*", "Prefix /(invalid", "Prefix /~/a|b",
    ];

    private static readonly string[] Annotations =
    [
        "unknown=x", "use-regex=true", "rewrite-target=/$1", "app-root=/a", "ssl-redirect=false", "canary=true",
        "canary=true canary-weight=50 canary-by-cookie=c", "server-alias=b.example,c.example",
        "server-alias=a.example from-to-www-redirect=true", "ssl-passthrough=true", "backend-protocol=HTTPS",
        "auth-url=http://$host/a", "auth-url=http://a.example/a", "auth-url=http://c.example/a",
        "auth-url=https://n0.a.svc:80/", "default-backend=n1 custom-http-errors=404", "allowlist-source-range=x",
        "canary=true use-regex=true allowlist-source-range=::1",

        "use-regex=true allowlist-source-range=::1", "rewrite-target=http://new/ auth-url=http://$host/a",
        // This value is too large for an alias to copy.
        $"affinity=cookie session-cookie-name={new string('a', 70_000)}",
    ];

    private static readonly string[] SecretAnnotations =
    [
        "auth-tls-secret=ca", "auth-type=basic auth-secret=ca",
        "backend-protocol=HTTPS proxy-ssl-secret=ca proxy-ssl-verify=on",
    ];

    private readonly IngressCluster cluster = new();
    private readonly TestCertificateAuthority authority = new();

    public ValueTask DisposeAsync()
    {
        authority.Dispose();
        return cluster.DisposeAsync();
    }

    [Theory]
    [Slow]
    [InlineData(1, null)]
    [InlineData(2, null)]
    [InlineData(3, null)]
    [InlineData(4, 15_000)]
    [InlineData(5, 150_000)]
    [InlineData(6, 400_000)]
    [InlineData(7, 1_000_000)]
    [InlineData(8, null)]
    [InlineData(9, 600_000)]
    public void Incremental_translation_matches_a_full_translation_after_random_changes(int seed, int? maxBytes)
    {
        const int Steps = 150;
        var random = new Random(seed);
        TlsCertificate[] certificates = [authority.Issue("a.example"), authority.Issue("*.example"), new("x", "y")];
        cluster.Limits = maxBytes is { } bytes ? new NamespaceLimits(bytes) : NamespaceLimits.None;
        cluster.PutClass("nginx");
        cluster.FindProxyPort = (owner, port) => port + owner.Name.Length;
        if (seed > 7)
            cluster.AssignDomains("*=a+b", "a.example=a", "c.example=b");
        cluster.PutNamedSecret(
            "a/ca", ("ca.crt", authority.CertificatePem), ("auth", $"u:{{SHA}}{new string('A', 27)}="));
        cluster.PutPolicy("a/ranges", "n0", "sourceRanges: {allow: [10.0.0.0/8]}");
        cluster.PutPolicy("a/users", "n1", "basicAuth: {secretRef: {name: ca}}");
        cluster.PutPolicy("b/auth", "n0", "externalAuth: {backendRef: {name: n0, port: 80}}");
        var proxy = new SnapshotAssembler();
        proxy.TryApply(cluster.Translate().Parts.FullUpdate);
        for (var step = 0; step < Steps; step++)
        {
            for (var i = random.Next(3); i >= 0; i--)
                ApplyRandomChange(random, certificates);

            var incremental = cluster.Translate();
            var full = cluster.TranslateFromScratch();

            Assert.Equal(full.Parts.Version, incremental.Parts.Version);
            Assert.Equal(Describe(full.Ingresses.Served), Describe(incremental.Ingresses.Served));
            Assert.Equal(Describe(full.Ingresses.WithProblems), Describe(incremental.Ingresses.WithProblems));
            Assert.All(full.Ingresses.Served, entry => Assert.Equal(
                entry.Value.UnlistedAuthService, incremental.Ingresses.Served[entry.Key].UnlistedAuthService));
            Assert.Equal(DescribePolicies(full), DescribePolicies(incremental));
            AssertIsComplete(incremental.Snapshot);
            Assert.True(proxy.TryApply(incremental.Parts.Delta) || proxy.TryApply(incremental.Parts.FullUpdate));
            Assert.Equal(DescribeHosts(full.Snapshot), DescribeHosts(proxy.Assemble()));
        }
    }

    [Fact]
    public void New_Ingress_Service_and_Secret_send_only_their_parts()
    {
        cluster.PutIngress("a/other", $"rules: [{Rule("other", "Prefix / other")}]");
        cluster.Translate();

        cluster.PutIngress("a/site", $"tls: [{{secretName: cert}}], rules: [{Rule("shop", "Prefix / web")}]");
        Assert.Equal([PartKind.Host], GetChangedKinds());
        cluster.PutService("a/web", 8080);
        Assert.Equal([PartKind.Endpoints, PartKind.Host], GetChangedKinds());
        cluster.PutSecret("a/cert", authority.Issue("shop"));
        Assert.Equal([PartKind.Certificate, PartKind.Host], GetChangedKinds());
        cluster.PutSecret("a/cert", authority.Issue("shop"));
        Assert.Equal([PartKind.Certificate], GetChangedKinds());

        List<PartKind> GetChangedKinds()
        {
            cluster.Translate();
            return [.. cluster.SentParts.Select(key => key.Kind).Order()];
        }
    }

    [Fact]
    [Slow]
    public void Cost_of_a_new_Ingress_hardly_depends_on_the_number_of_Ingresses() =>
        Assert.InRange(MeasureAllocations(5_000), 1, 3 * MeasureAllocations(50));

    [Fact]
    public void All_annotations_except_the_copy_of_kubectl_reach_the_translation()
    {
        cluster.PutIngress("a/site", "", "example.com/a: b, kubectl.kubernetes.io/last-applied-configuration: c");

        var ingress = Assert.Single(cluster.Translate().Ingresses.Served.Values).Ingress;

        Assert.Equal(["example.com/a"], ingress.Metadata.Annotations!.Keys);
    }

    [Fact]
    public void Events_are_limited_shared_between_namespaces_and_repeated_only_before_they_expire()
    {
        var paths = Enumerable.Range(0, 30).Select(i => $"Prefix /p{i} s{i}").ToArray();
        for (var i = 0; i < 3; i++)
            cluster.PutIngress($"noisy/n{i}", $"rules: [{Rule($"h{i}", paths)}]");
        cluster.PutIngress("quiet/site", $"rules: [{Rule("shop", "Prefix / none")}]");
        var results = cluster.Translate().Ingresses;
        var scheduler = new IngressEventScheduler();
        var now = new Instant(0);

        var first = scheduler.TakeDue(results, now);
        var second = scheduler.TakeDue(results, now);

        Assert.Equal(IngressEventScheduler.MaxEventsPerInterval, first.Count);
        Assert.Contains(first, entry => entry.Target.Namespace == "quiet");
        Assert.Equal(1 + (3 * IngressEventScheduler.MaxProblemsPerObject), first.Union(second).Count());
        Assert.Empty(scheduler.TakeDue(cluster.TranslateFromScratch().Ingresses, now));
        Assert.NotEmpty(scheduler.TakeDue(results, now + IngressEventScheduler.RepeatAfter));
    }

    [Fact]
    public void Acknowledged_annotation_causes_no_Event()
    {
        cluster.PutService("a/web", 1);
        cluster.PutIngress(
            "a/site", $"rules: [{Rule("shop", "Prefix / web")}]",
            $"{Nginx("server-snippet=x")}, clarion-lb.dev/acknowledge-unsupported: server-snippet@2d711642b726b044");

        var events = new IngressEventScheduler().TakeDue(cluster.Translate().Ingresses, new Instant(0));

        Assert.StartsWith("SettingAcknowledged", Assert.Single(cluster.GetProblems("a/site")));
        Assert.Empty(events);
    }

    private static List<string> Describe(IReadOnlyDictionary<ObjectKey, IngressResult> results) =>
    [
        .. results.OrderBy(entry => entry.Key).Select(entry =>
            $"{entry.Key} {entry.Value.Ingress.Metadata.Generation} {string.Join(' ', entry.Value.Problems)} "
                + $"{entry.Value.IsRejected}"),
    ];

    private static List<string> DescribePolicies(TranslationResult result) =>
    [
        .. from entry in result.TrafficPolicies.OrderBy(entry => entry.Key)
           from ancestor in entry.Value.Status.Ancestors!
           from condition in ancestor.Conditions
           select $"{entry.Key} {condition.Reason} {condition.Message}",
    ];

    /// <summary>Checks that the snapshot has the policies and backends that its rules name.</summary>
    private static void AssertIsComplete(RoutingSnapshot snapshot)
    {
        var rules = snapshot.Ports.SelectMany(port => port.AllListeners).SelectMany(entry => entry.Rules).ToList();
        var backends = rules.SelectMany(rule => rule.Backends.Append(rule.FallbackBackend)).Select(entry => entry?.Name)
            .Concat(snapshot.Policies.Values.Select(policy => policy.ExternalAuth?.Name));
        Assert.Empty(rules.SelectMany(rule => rule.Policies ?? []).Except(snapshot.Policies.Keys));
        Assert.Empty(backends.Select(backend => backend?.Text).OfType<string>().Except(snapshot.Endpoints.Keys));
    }

    private static List<string> DescribeHosts(RoutingSnapshot snapshot) =>
    [
        .. snapshot.Ports.SelectMany(port => port.AllListeners).Select(listener =>
            $"{listener.Name} {string.Join(' ', listener.Rules.Select(rule => (rule.Route, rule.Index)))}"),
    ];

    /// <summary>Returns the bytes that the translator and a proxy's route tables allocate for one more site.</summary>
    private static long MeasureAllocations(int count)
    {
        var ingressClass = new IngressClass
        {
            Metadata = new ObjectMeta { Name = "clarion" },
            Spec = new IngressClassSpec(ControllerNames.Ingress),
        };
        var objects = GatewayObjects.Empty with
        {
            Ingress = new IngressObjects([ingressClass], Enumerable.Range(0, count).Select(CreateSite), "edge"),
            FindService = _ => new Service { Spec = new ServiceSpec { Ports = [new ServicePort(Port: 80)] } },
            FindTlsSecret = key => new TlsSecret(new TlsCertificate(key.Name, key.Name)),
            FindProxyPort = (_, port) => port,
        };
        var translator = new Translator();
        var proxy = new SnapshotAssembler();
        proxy.TryApply(translator.Update(objects).Parts.FullUpdate);
        var table = new RouteTable(proxy.Assemble().Ports[0]);
        var costs = new List<long>();
        foreach (var site in Enumerable.Range(count, 11).Select(CreateSite))
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            var changes = new TranslationChanges().Add("Ingress", site.Metadata.Key, site);
            proxy.TryApply(translator.Update(objects, changes).Parts.Delta);
            table = new RouteTable(proxy.Assemble().Ports[0], table);
            costs.Add(GC.GetAllocatedBytesForCurrentThread() - before);
            Assert.Single(table.FindListener(site.Metadata.Name)!.Rules);
        }

        return costs.Order().ElementAt(costs.Count / 2);
    }

    private static Ingress CreateSite(int number)
    {
        var name = $"site{number}";
        var backend = new IngressBackend(new IngressServiceBackend(name, new IngressServicePort(Number: 80)));
        return new Ingress
        {
            Metadata = new ObjectMeta { Namespace = "a", Name = name },
            Spec = new IngressSpec
            {
                IngressClassName = "clarion",
                Tls = [new IngressTls([name], name)],
                Rules = [new IngressRule(name, new IngressHttp([new IngressPath("/", "Prefix", backend)]))],
            },
        };
    }

    private void ApplyRandomChange(Random random, TlsCertificate[] certificates)
    {
        var name = $"{Pick(["a", "b"])}/{PickName()}";
        switch (random.Next(14))
        {
            case 12:
                cluster.ConfigureClass($"default-certificate={name}", $"nginx-compatible={Pick(["true", "false"])}");
                break;
            case 13:
                cluster.PutPolicy(name, PickName(), $"sourceRanges: {{allow: [{Pick(["10.0.0.0/8", "x"])}]}}");
                break;
            case 0:
                Delete(cluster.Informers.Ingress.Ingresses, name);
                break;
            case 1:
                Delete(cluster.Informers.TlsSecrets, name);
                break;
            case 2 when random.Next(2) == 0:
                Delete(cluster.Informers.Services, name);
                break;
            case 3 or 4:
                cluster.PutService(name, random.Next(1, 4));
                break;
            case 5 or 6:
                cluster.PutSecret(name, random.GetItems(certificates, 1)[0]);
                break;
            default:
                string[] fields =
                [
                    $"rules: [{PickRule()}, {PickRule()}]",
                    $"ingressClassName: {Pick(["clarion", "clarion", "clarion", "nginx", "nginx", "x"])}",
                    $"defaultBackend: {Pick(["null", Backend(PickName())])}",
                    $"tls: [{{hosts: [{Pick(Hosts[..3])}], secretName: {PickName()}}}]",
                ];
                var annotations = Pick(random.Next(10) == 0 ? SecretAnnotations : Annotations).Split(' ');
                cluster.PutIngress(name, string.Join(", ", fields), random.Next(3) == 0 ? "" : Nginx(annotations));
                break;
        }

        string Pick(string[] choices) => choices[random.Next(choices.Length)];

        string PickName() => $"n{random.Next(3)}";

        string PickRule() => Rule(Pick(Hosts), $"{Pick(Paths)} {PickName()}");
    }
}
