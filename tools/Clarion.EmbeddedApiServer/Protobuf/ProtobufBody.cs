using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.EmbeddedApiServer.Schemas;
using Clarion.EmbeddedApiServer.Writes;
using Clarion.Schemas;

namespace Clarion.EmbeddedApiServer.Protobuf;

/// <summary>A field of a protobuf message in wire format.</summary>
/// <param name="FieldNumber">The field number, or 0 for an absent field.</param>
/// <param name="Varint">The value of a varint field.</param>
/// <param name="Bytes">
/// The value of a length-delimited field (a string, message or map entry), otherwise <c>null</c>.
/// </param>
internal readonly record struct WireField(int FieldNumber, ulong Varint, ReadOnlyMemory<byte>? Bytes)
{
    /// <summary>The maximum length of a varint. At seven bits per byte, 64 bits need ten bytes.</summary>
    private const int MaxVarintBytes = 10;

    public string Text => Encoding.UTF8.GetString(Bytes.GetValueOrDefault().Span);

    /// <summary>
    /// Reads all fields of a message, checking every length. Returns <c>null</c> if the message is malformed.
    /// </summary>
    public static List<WireField>? ReadAll(ReadOnlyMemory<byte> message)
    {
        var fields = new List<WireField>();
        for (var remaining = message; !remaining.IsEmpty;)
        {
            if (!TryReadVarint(ref remaining, out var tag) || tag >> 3 is 0 or > int.MaxValue)
                return null;
            var varint = 0UL;
            var wireType = tag & 7;
            // Skip the fixed-width wire types 1 and 5, which Kubernetes types do not use.
            var length = wireType switch { 1 => 8UL, 5 => 4UL, _ => 0UL };
            if (wireType is 3 or 4 or > 5)
                return null;
            if (wireType == 0 && !TryReadVarint(ref remaining, out varint))
                return null;
            if (wireType == 2 && !TryReadVarint(ref remaining, out length))
                return null;
            if (length > (ulong)remaining.Length)
                return null;
            fields.Add(
                new WireField(
                    (int)(tag >> 3), varint, wireType == 2 ? remaining[..(int)length] : (ReadOnlyMemory<byte>?)null));
            remaining = remaining[(int)length..];
        }

        return fields;
    }

    private static bool TryReadVarint(ref ReadOnlyMemory<byte> remaining, out ulong value)
    {
        value = 0;
        for (var i = 0; i < MaxVarintBytes && i < remaining.Length; i++)
        {
            value |= (ulong)(remaining.Span[i] & 0x7F) << (7 * i);
            if (remaining.Span[i] >= 0x80)
                continue;
            remaining = remaining[(i + 1)..];
            return true;
        }

        return false;
    }
}

/// <summary>
/// Decodes the protobuf request bodies that imperative kubectl commands send. A body is a Kubernetes envelope around a
/// message. The message is decoded with the field numbers from its schema. As in Go's JSON encoding, the zero values of
/// unset fields (empty string, zero, empty time) are omitted. Unknown fields are skipped. Kinds that kubectl never
/// sends as protobuf are rejected. Responses are never protobuf.
/// </summary>
internal static class ProtobufBody
{
    public const string ContentType = "application/vnd.kubernetes.protobuf";

    /// <summary>The maximum nesting depth of messages. Kubernetes types nest about ten levels deep.</summary>
    private const int MaxDepth = 20;

    private static ReadOnlySpan<byte> Magic => "k8s\0"u8;

    /// <summary>Decodes a request body. This method never throws, even for malformed input.</summary>
    /// <param name="body">The prefix <c>k8s\0</c> followed by a <c>runtime.Unknown</c> message.</param>
    /// <param name="value">The equivalent JSON object, including <c>apiVersion</c> and <c>kind</c>.</param>
    /// <param name="error">The reason why decoding failed.</param>
    public static bool TryDecode(
        ReadOnlyMemory<byte> body, [NotNullWhen(true)] out JsonObject? value, [NotNullWhen(false)] out string? error)
    {
        value = null;
        if (!body.Span.StartsWith(Magic))
        {
            error = "provided data does not appear to be a protobuf message, expected prefix 6b 38 73 00";
            return false;
        }

        // The envelope is a runtime.Unknown. Field 1 is the TypeMeta (with apiVersion in field 1 and kind in field 2),
        // and field 2 is the encoded object.
        if (WireField.ReadAll(body[Magic.Length..]) is not { } envelope
            || WireField.ReadAll(FindLastField(envelope, 1).Bytes.GetValueOrDefault()) is not { } typeMeta)
        {
            error = "the envelope of the protobuf message is malformed";
            return false;
        }

        var kind = FindLastField(typeMeta, 2).Text;
        if (CoreSchemas.Find(kind) is not { } schema
            || !schema.Fields.Values.Any(field => field.ProtobufFieldNumber > 0))
        {
            error = $"protobuf is not supported for kind {kind}; send JSON";
            return false;
        }

        value = new JsonObject() { ["kind"] = kind, ["apiVersion"] = FindLastField(typeMeta, 1).Text };
        error = TryReadMessage(FindLastField(envelope, 2).Bytes.GetValueOrDefault(), schema, value, 0)
            ? null
            : $"the protobuf message of the {kind} is malformed";
        return error is null;
    }

    private static WireField FindLastField(List<WireField> fields, int number) =>
        fields.FindLast(field => field.FieldNumber == number);

    private static bool TryReadMessage(ReadOnlyMemory<byte> message, SchemaNode schema, JsonObject value, int depth) =>
        depth <= MaxDepth && WireField.ReadAll(message) is { } fields && fields.All(wireField => schema.Fields
            .Where(field => field.Value.ProtobufFieldNumber == wireField.FieldNumber)
            .All(field => TryReadField(value, field.Key, field.Value, wireField, depth)));

    private static bool TryReadField(JsonObject value, string name, SchemaNode field, WireField wireField, int depth)
    {
        if (field.Type == SchemaType.Map)
            return wireField.Bytes is { } entry
                && TryReadMapEntry(value.GetOrAddObject(name), field.Items!, entry, depth);
        var isList = field.Type == SchemaType.Array;
        if (!TryReadValue(
            isList ? field.Items! : field, wireField, isList || field.PreservesZeroValue, depth, out var node))
            return false;
        if (isList)
        {
            value.TryAdd(name, new JsonArray());
            value.GetArray(name)!.Add(node);
        }
        else if (node is not null)
        {
            value[name] = node;
        }

        return true;
    }

    // A map is encoded as repeated messages with the key in field 1 and the value in field 2.
    private static bool TryReadMapEntry(JsonObject map, SchemaNode valueSchema, ReadOnlyMemory<byte> entry, int depth)
    {
        if (WireField.ReadAll(entry) is not { } parts)
            return false;
        JsonNode? value = "";
        if (FindLastField(parts, 2) is { FieldNumber: 2 } wireField
            && !TryReadValue(valueSchema, wireField, keepsZero: true, depth, out value))
            return false;
        map[FindLastField(parts, 1).Text] = value;
        return true;
    }

    private static bool TryReadValue(
        SchemaNode schema, WireField wireField, bool keepsZero, int depth, out JsonNode? value)
    {
        value = null;
        var isPresent = keepsZero || wireField.Varint != 0;
        switch (schema.Type, wireField.Bytes)
        {
            case (SchemaType.Boolean, null):
                value = isPresent ? wireField.Varint != 0 : null;
                return true;
            case (SchemaType.Integer, null):
                value = isPresent ? (long)wireField.Varint : null;
                return true;
            case (SchemaType.IntegerOrString, { } bytes):
                return TryReadIntOrString(bytes, out value);
            case (SchemaType.String, { } bytes) when schema.Format == "date-time":
                return TryReadTime(bytes, out value);
            case (SchemaType.String, { } bytes) when schema.Format == "byte":
                value = Convert.ToBase64String(bytes.Span);
                return true;
            case (SchemaType.String, { } bytes):
                value = keepsZero || !bytes.IsEmpty ? wireField.Text : null;
                return true;
            case (SchemaType.Object, { } bytes):
                var inner = new JsonObject();
                value = inner;
                return TryReadMessage(bytes, schema, inner, depth + 1);
            default:
                return false;
        }
    }

    // IntOrString: field 1 is the type (0 for an integer, 1 for a string), field 2 the integer and field 3 the string.
    private static bool TryReadIntOrString(ReadOnlyMemory<byte> message, out JsonNode? value)
    {
        value = null;
        if (WireField.ReadAll(message) is not { } parts)
            return false;
        var number = (int)FindLastField(parts, 2).Varint;
        var text = FindLastField(parts, 3).Text;
        if (FindLastField(parts, 1).Varint == 1)
            value = text.Length > 0 ? text : null;
        else
            value = number != 0 ? number : null;
        return true;
    }

    // Time: field 1 is the seconds and field 2 the nanoseconds. An unset time is an empty message.
    private static bool TryReadTime(ReadOnlyMemory<byte> message, out JsonNode? value)
    {
        value = null;
        if (WireField.ReadAll(message) is not { } parts)
            return false;
        if ((long)FindLastField(parts, 1).Varint is > 0 and < 253402300800 and var seconds)
            value = SystemMetadata.FormatTime(DateTimeOffset.FromUnixTimeSeconds(seconds));
        return true;
    }
}
