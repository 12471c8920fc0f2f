using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Kinds;
using Clarion.EmbeddedApiServer.Services;
using Clarion.EmbeddedApiServer.Storage;
using Clarion.EmbeddedApiServer.Writes;
using Clarion.Testing.Clocks;

namespace Clarion.Tests.Integration.EmbeddedApiServer;

/// <summary>The write path of the embedded API server, without HTTP and with a manual clock.</summary>
internal sealed class WritePathFixture
{
    private static readonly WriteOptions Options = new(false, FieldValidation.Strict);

    public WritePathFixture()
    {
        // CA5394: cluster IPs in tests do not need secure random numbers.
#pragma warning disable CA5394
        Committer = new WriteCommitter(Store, new ServiceNetworkAllocator(ServiceCidrs.Default, new Random(1)));
#pragma warning restore CA5394
        Writer = new ObjectWriter(Store, Committer, Time);
        Deleter = new ObjectDeleter(Store, Committer, Time);
        Create(CoreKinds.Namespace, "t");
    }

    public ManualTime Time { get; } = new();

    public ObjectStore Store { get; } = new(100);

    public WriteCommitter Committer { get; }

    public ObjectWriter Writer { get; }

    public ObjectDeleter Deleter { get; }

    /// <summary>Creates an object. A namespaced object is created in the namespace <c>t</c>.</summary>
    public StoredObject Create(ServedKind kind, string name, Action<JsonObject>? edit = null)
    {
        var body = new JsonObject
        {
            ["kind"] = kind.Kind, ["apiVersion"] = kind.ApiVersion, ["metadata"] = new JsonObject { ["name"] = name },
        };
        edit?.Invoke(body);
        var outcome = Writer.Create(new WriteTarget(kind, kind.IsNamespaced ? "t" : "", "", Options), body);
        Assert.True(outcome.TryGetValue(out _, out var failure), failure?.Message);
        return Find(kind, name)!;
    }

    public StoredObject? Find(ServedKind kind, string name) => Store.Find(kind, kind.IsNamespaced ? "t" : "", name);

    public DeleteResult Delete(ServedKind kind, string name, DeleteOptions? options = null)
    {
        var outcome = Deleter.Delete(kind, kind.IsNamespaced ? "t" : "", name, options ?? DeleteOptions.Background);
        Assert.True(outcome.TryGetValue(out var deletion, out var failure), failure?.Message);
        return deletion;
    }
}
