namespace Clarion.EmbeddedApiServer.Kinds;

/// <summary>The built-in Kubernetes resources that Clarion, the lab and common kubectl commands need.</summary>
internal static class CoreKinds
{
    private const string EventStorageKey = "/events";

    private static readonly ServedSubresource StatusSubresource = new("status", ["get", "patch", "update"]);

    public static readonly ServedKind Service = new("", "v1", "Service", "services")
    {
        ShortNames = ["svc"],
        Categories = ["all"],
        Subresources = [StatusSubresource],
        SelectableFields = ["spec.clusterIP", "spec.type"],
    };

    public static readonly ServedKind Node = new("", "v1", "Node", "nodes")
    {
        ShortNames = ["no"],
        IsNamespaced = false,
        Subresources = [StatusSubresource],
        SelectableFields = ["spec.unschedulable"],
    };

    public static readonly ServedKind Namespace = new("", "v1", "Namespace", "namespaces")
    {
        ShortNames = ["ns"],
        IsNamespaced = false,
        Verbs = ["create", "delete", "get", "list", "patch", "update", "watch"],
        Subresources = [new ServedSubresource("finalize", ["update"]), StatusSubresource],
        SelectableFields = ["status.phase"],
    };

    public static readonly ServedKind Pod = new("", "v1", "Pod", "pods")
    {
        ShortNames = ["po"],
        Categories = ["all"],
        HasGeneration = true,
        Subresources = [StatusSubresource],
        SelectableFields =
        [
            "spec.nodeName", "spec.restartPolicy", "spec.schedulerName", "spec.serviceAccountName", "spec.hostNetwork",
            "status.phase", "status.podIP", "status.podIPs", "status.nominatedNodeName",
        ],
    };

    public static readonly ServedKind ConfigMap = new("", "v1", "ConfigMap", "configmaps") { ShortNames = ["cm"] };

    public static readonly ServedKind Secret = new("", "v1", "Secret", "secrets") { SelectableFields = ["type"] };

    public static readonly ServedKind Event = new("", "v1", "Event", "events")
    {
        ShortNames = ["ev"],
        StorageKey = EventStorageKey,
        SelectableFields =
        [
            "involvedObject.kind", "involvedObject.namespace", "involvedObject.name", "involvedObject.uid",
            "involvedObject.apiVersion", "involvedObject.resourceVersion", "involvedObject.fieldPath",
            "reason", "reportingComponent", "source", "type",
        ],
    };

    public static readonly ServedKind ServiceAccount = new("", "v1", "ServiceAccount", "serviceaccounts")
    {
        ShortNames = ["sa"],
        Subresources =
        [
            new ServedSubresource("token", ["create"])
            {
                ResponseKind = ("authentication.k8s.io", "v1", "TokenRequest"),
            },
        ],
    };

    public static readonly ServedKind EndpointSlice = new("discovery.k8s.io", "v1", "EndpointSlice", "endpointslices")
    {
        HasGeneration = true,
    };

    public static readonly ServedKind Lease = new("coordination.k8s.io", "v1", "Lease", "leases")
    {
        AllowsUnconditionalUpdate = false,
    };

    /// <summary>
    /// The <c>events.k8s.io</c> version of <see cref="Event"/>. Both versions share the same stored objects.
    /// </summary>
    public static readonly ServedKind EventsV1Event = new("events.k8s.io", "v1", "Event", "events")
    {
        ShortNames = ["ev"],
        StorageKey = EventStorageKey,
        SelectableFields =
        [
            "regarding.kind", "regarding.namespace", "regarding.name", "regarding.uid", "regarding.apiVersion",
            "regarding.resourceVersion", "regarding.fieldPath", "reason", "reportingController", "type",
        ],
    };

    public static readonly ServedKind TokenReview = CreateReviewKind("authentication.k8s.io", "TokenReview");

    public static readonly ServedKind SelfSubjectReview = CreateReviewKind(
        "authentication.k8s.io", "SelfSubjectReview");

    public static readonly ServedKind SelfSubjectAccessReview = CreateReviewKind(
        "authorization.k8s.io", "SelfSubjectAccessReview");

    public static readonly ServedKind SubjectAccessReview = CreateReviewKind(
        "authorization.k8s.io", "SubjectAccessReview");

    public static readonly ServedKind SelfSubjectRulesReview = CreateReviewKind(
        "authorization.k8s.io", "SelfSubjectRulesReview");

    public static IReadOnlyList<ServedKind> All { get; } =
    [
        ConfigMap, Event, Namespace, Node, Pod, Secret, ServiceAccount, Service,
        SelfSubjectReview, TokenReview, SelfSubjectAccessReview, SelfSubjectRulesReview, SubjectAccessReview, Lease,
        EndpointSlice, EventsV1Event,
    ];

    /// <summary>Creates a review resource, whose objects are evaluated but never stored.</summary>
    private static ServedKind CreateReviewKind(string group, string kind) =>
        new ServedKind(group, "v1", kind, $"{kind.ToLowerInvariant()}s") { IsNamespaced = false, Verbs = ["create"] };
}
