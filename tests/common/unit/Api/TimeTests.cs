using System.Text.Json;
using Clarion.Api;
using Clarion.Api.Meta;

namespace Clarion.Tests.Unit.Api;

public sealed class TimeTests
{
    [Theory]
    [InlineData("\"0000-01-01T00:00:00Z\"")]
    [InlineData("\"9999-12-31T23:59:59-01:00\"")]
    [InlineData("\"yesterday\"")]
    [InlineData("{\"seconds\":[1]}")]
    public void Invalid_timestamp_deserializes_as_null_without_affecting_other_fields(string time)
    {
        var service = JsonSerializer.Deserialize(
            $$$"""
            {"metadata":{"name":"x","creationTimestamp":{{{time}}} },
             "status":{"conditions":[{"type":"T","lastTransitionTime":{{{time}}},"status":"True"}]}}
            """,
            Kinds.Service.Json)!;
        Assert.Null(service.Metadata.CreationTimestamp);
        Assert.Equal([new Condition { Type = "T", Status = "True" }], service.Status.Conditions!);

        var lease = JsonSerializer.Deserialize(
            $$$"""{"spec":{"renewTime":{{{time}}},"holderIdentity":"a"}}""", Kinds.Lease.Json)!;
        Assert.Equal((null, "a"), (lease.Spec.RenewTime, lease.Spec.HolderIdentity));
    }

    [Fact]
    public void Timestamps_serialize_in_whole_seconds_except_Lease_times_in_microseconds()
    {
        var time = new DateTimeOffset(2026, 2, 3, 4, 5, 6, 789, TimeSpan.FromHours(1));
        var condition = new Condition { Type = "T", Status = "True", LastTransitionTime = time };
        Assert.Equal(
            """{"type":"T","status":"True","lastTransitionTime":"2026-02-03T03:05:06Z"}""",
            JsonSerializer.Serialize(condition, ApiJson.Default.Condition));
        Assert.Equal(
            """{"renewTime":"2026-02-03T03:05:06.789000Z"}""",
            JsonSerializer.Serialize(new() { RenewTime = time }, ApiJson.Default.LeaseSpec));
    }
}
