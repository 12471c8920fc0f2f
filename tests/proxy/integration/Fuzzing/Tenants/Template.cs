using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using Clarion.Schemas;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>
/// A compact description of a JSON value. Repetition is a number in the template, so one mutation can turn a path into
/// 500 paths, and the next one can make all of them longer.
/// </summary>
/// <param name="Name">The name of the field or the key of the map entry. A list item has the name of its list.</param>
/// <param name="Path">The path in the schema, such as <c>Ingress.spec.rules.host</c>.</param>
internal sealed record Template(string Name, string Path, SchemaNode Schema)
{
    /// <summary>The fields, list items or map entries.</summary>
    public IReadOnlyList<Template> Children { get; init; } = [];

    /// <summary>
    /// The text of a scalar, or null. <c>@</c> stands for the position in the innermost list, and <c>#</c> for a number
    /// that also depends on the outer lists. A part in angle brackets is repeated, and counts as a list.
    /// <c>(at)</c> stands for the character itself.
    /// </summary>
    public string? Text { get; init; }

    /// <summary>The number of repetitions of the part of <see cref="Text"/> in angle brackets.</summary>
    public int Repeats { get; init; } = 1;

    /// <summary>The number of times that a list item or map entry occurs.</summary>
    public int Copies { get; init; } = 1;

    public bool IsCollection => Schema.Type is SchemaType.Array or SchemaType.Map;

    /// <summary>The length of the repeated part of <see cref="Text"/>, or 0 if there is none.</summary>
    public int RepeatedLength => Text?.Split('<', '>') is [_, var part, _] ? part.Length : 0;

    /// <summary>Returns the approximate size of the JSON without creating it.</summary>
    public double EstimateBytes() => Name.Length + "'':'',".Length + (Text?.Length ?? 0)
        + (RepeatedLength * (Repeats - 1.0)) + Children.Sum(child => child.Copies * child.EstimateBytes());

    /// <summary>Returns this template and all templates inside it.</summary>
    public IEnumerable<Template> Flatten() => Children.SelectMany(child => child.Flatten()).Prepend(this);

    /// <summary>Returns a copy in which one template is replaced. Unchanged templates keep their identity.</summary>
    public Template Replace(Template old, Template replacement)
    {
        if (ReferenceEquals(this, old))
            return replacement;
        foreach (var (index, child) in Children.Index())
        {
            var changed = child.Replace(old, replacement);
            if (!ReferenceEquals(changed, child))
                return this with { Children = [.. Children.Take(index), changed, .. Children.Skip(index + 1)] };
        }

        return this;
    }

    /// <summary>Creates the value as the API server would store it, with the defaults of the schema.</summary>
    public JsonNode Render()
    {
        var value = Render(0, 0);
        SchemaDefaults.Apply(value, Schema);
        return value;
    }

    /// <summary>Replaces the placeholders that <see cref="Text"/> describes.</summary>
    public static string Expand(string text, int repeats = 1, int position = 0, int number = 0)
    {
        if (text.Split('<', '>') is [var prefix, var part, var suffix])
        {
            var builder = new StringBuilder(prefix);
            for (var i = 0; i < repeats; i++)
                builder.Append(Substitute(part, "@", i));
            text = builder.Append(suffix).ToString();
        }

        return Substitute(Substitute(text, "@", position), "#", number).Replace("(at)", "@", StringComparison.Ordinal);
    }

    /// <summary>Formats the template for the report of a finding.</summary>
    public override string ToString()
    {
        var copies = Copies > 1 ? $"{Copies} x " : "";
        if (Text is not null)
            return $"{copies}'{Text.Replace(">", $" x {Repeats}>", StringComparison.Ordinal)}'";
        return Schema.Type == SchemaType.Array
            ? $"[{string.Join(", ", Children)}]"
            : $"{copies}{{{string.Join(", ", Children.Select(child => $"{child.Name}: {child}"))}}}";
    }

    private static string Substitute(string text, string placeholder, int value) =>
        text.Replace(placeholder, value.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal);

    private JsonNode Render(int position, int number)
    {
        if (Text is not null)
        {
            var text = Expand(Text, Repeats, position, number);
            return Schema.Type is SchemaType.Integer or SchemaType.Number or SchemaType.Boolean
                ? JsonNode.Parse(text)!
                : JsonValue.Create(text);
        }

        var items = Children.SelectMany(child => Enumerable.Repeat(child, child.Copies)).ToList();
        if (Schema.Type == SchemaType.Array)
            return new JsonArray([.. items.Select((item, i) => item.Render(i, (number * items.Count) + i))]);
        var fields = new JsonObject();
        foreach (var (index, item) in items.Index())
            fields[Substitute(item.Name, "@", index)] = item.Render(position, number);
        return fields;
    }
}
