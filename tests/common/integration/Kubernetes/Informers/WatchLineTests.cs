using System.Buffers;
using System.Text;
using Clarion.Api;
using Clarion.Api.Core;
using Clarion.Kubernetes.Client;
using Clarion.Kubernetes.Informers;

namespace Clarion.Tests.Integration.Kubernetes.Informers;

public sealed class WatchLineTests
{
    private static readonly ApiOperation Operation = new(
        "watch", "", "v1", "configmaps", new Api.Meta.ObjectKey("t", ""));

    [Theory]
    [InlineData("""{"type":"ADDED","object":{"metadata":{"name":"a","resourceVersion":"7"},"data":{"k":"v"}}}""")]
    [InlineData("""{"object":{"metadata":{"name":"a","resourceVersion":"7"},"data":{"k":"v"}},"type":"MODIFIED"}""")]
    [InlineData(
        """
        {"more":{"type":"ERROR"},"type":"ADDED",
         "object":{"data":{"k":"v"},"x":[{}],"metadata":{"resourceVersion":"7","name":"a"}}}
        """)]
    public void Object_event_is_parsed_regardless_of_property_order(string line)
    {
        var watchEvent = Parse(line);
        Assert.Equal(("a", "v", "7"),
            (watchEvent.Changed!.Metadata.Name, watchEvent.Changed.Data!["k"], watchEvent.ResourceVersion));
    }

    [Fact]
    public void Deleted_event_carries_the_resource_version_of_the_deletion()
    {
        var watchEvent = Parse("""{"type":"DELETED","object":{"metadata":{"name":"a","resourceVersion":"8"}}}""");
        Assert.Equal(("a", "8"), (watchEvent.Deleted!.Metadata.Name, watchEvent.ResourceVersion));
        Assert.Null(watchEvent.Changed);
    }

    [Theory]
    [InlineData("""{"type":"BOOKMARK","object":{"metadata":{"resourceVersion":"9"}}}""", false)]
    [InlineData(
        """
        {"type":"BOOKMARK",
         "object":{"metadata":{"resourceVersion":"9","annotations":{"k8s.io/initial-events-end":"true"}}}}
        """,
        true)]
    public void Bookmark_event_carries_the_resource_version_and_the_initial_end_marker(string line, bool isInitialEnd)
    {
        var watchEvent = Parse(line);
        Assert.Equal(("9", isInitialEnd), (watchEvent.ResourceVersion, watchEvent.IsInitialEventsEnd));
    }

    [Fact]
    public void Error_event_is_parsed_like_an_error_response()
    {
        var watchEvent = Parse("""{"type":"ERROR","object":{"message":"too old","reason":"Expired","code":410}}""");
        Assert.Equal((ApiErrorReason.Expired, 410), (watchEvent.Error!.Reason, watchEvent.Error.Code));
        Assert.Equal("cannot watch configmaps in namespace t: too old", watchEvent.Error.Message);
    }

    [Fact]
    public void Invalid_object_keeps_its_key_and_resource_version()
    {
        var watchEvent = Parse(
            """
            {"type":"MODIFIED","object":{"metadata":{"namespace":"t","name":"a","resourceVersion":"7"},"data":5}}
            """);
        Assert.Equal(new Api.Meta.ObjectKey("t", "a"), watchEvent.Changed!.Metadata.Key);
        Assert.Equal("7", watchEvent.ResourceVersion);
        Assert.Equal("data", watchEvent.Changed.Metadata.Unreadable);
    }

    [Fact]
    public void Deleted_event_is_parsed_when_the_object_is_invalid()
    {
        var watchEvent = Parse(
            """
            {"type":"DELETED","object":{"metadata":{"namespace":"t","name":"a","resourceVersion":"7"},"data":5}}
            """);
        Assert.Equal(new Api.Meta.ObjectKey("t", "a"), watchEvent.Deleted!.Metadata.Key);
    }

    [Theory]
    [InlineData("")]
    [InlineData("{")]
    [InlineData("[]")]
    [InlineData("""{"type":"ADDED"}""")]
    [InlineData("""{"type":"LATER","object":{}}""")]
    [InlineData("{\"type\":\"ADDED\",\"object\":{\"metadata\":{\"name\":\"a\",")]
    [InlineData("""{"type":"BOOKMARK","object":{"metadata":""")]
    [InlineData("404 page not found")]
    public void Parsing_fails_when_the_line_is_not_a_watch_event(string line) =>
        Assert.False(WatchEventParser.TryParse(SplitIntoSegments(line), Kinds.ConfigMap, Operation, out _));

    private static WatchEvent<ConfigMap> Parse(string line)
    {
        Assert.True(WatchEventParser.TryParse(SplitIntoSegments(line), Kinds.ConfigMap, Operation, out var watchEvent));
        return watchEvent;
    }

    /// <summary>Puts each byte in a separate segment, because lines can arrive in fragments.</summary>
    private static ReadOnlySequence<byte> SplitIntoSegments(string line)
    {
        Segment? first = null;
        Segment? last = null;
        foreach (var part in Encoding.UTF8.GetBytes(line))
        {
            last = new Segment(new[] { part }, last);
            first ??= last;
        }

        return first is null ? default : new ReadOnlySequence<byte>(first, 0, last!, 1);
    }

    private sealed class Segment : ReadOnlySequenceSegment<byte>
    {
        public Segment(ReadOnlyMemory<byte> memory, Segment? previous)
        {
            Memory = memory;
            if (previous is null)
                return;
            RunningIndex = previous.RunningIndex + previous.Memory.Length;
            previous.Next = this;
        }
    }
}
