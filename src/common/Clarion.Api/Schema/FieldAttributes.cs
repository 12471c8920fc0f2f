namespace Clarion.Api.Schema;

/// <summary>Marks a field as required. The API server rejects an object without it.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class RequiredAttribute : Attribute;

/// <summary>Specifies the value that the API server sets when the field is absent.</summary>
/// <param name="value">The default value, a bool or an int.</param>
[AttributeUsage(AttributeTargets.Property)]
public sealed class DefaultAttribute(object value) : Attribute
{
    public object Value { get; } = value;
}

/// <summary>Restricts an integer field to an inclusive range.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class BetweenAttribute(long minimum, long maximum) : Attribute
{
    public long Minimum { get; } = minimum;

    public long Maximum { get; } = maximum;
}

/// <summary>Restricts the number of characters in a string field to an inclusive range.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class LengthAttribute(int minimum, int maximum) : Attribute
{
    public int Minimum { get; } = minimum;

    public int Maximum { get; } = maximum;
}

/// <summary>Restricts a string field to the given values (OpenAPI <c>enum</c>).</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class OneOfAttribute(params string[] values) : Attribute
{
    public string[] Values { get; } = values;
}

/// <summary>
/// Adds a CEL validation rule over <c>self</c>, which the API server enforces. On a list of strings, the rule applies
/// to each item, so that the validation error identifies the item. The rules of a property are evaluated in
/// <see cref="Order"/>.
/// </summary>
/// <param name="order">The position among the rules of the same property, starting at 1.</param>
/// <param name="expression">A CEL expression that is true for valid values.</param>
/// <param name="message">The validation error message, phrased to follow the field name ("must be ...").</param>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Property, AllowMultiple = true)]
public sealed class RuleAttribute(int order, string expression, string message) : Attribute
{
    public int Order { get; } = order;

    public string Expression { get; } = expression;

    public string Message { get; } = message;
}

/// <summary>
/// Rejects an object that has items in a list and no other field, which is what remains if the API server prunes a
/// misspelled field. An object that is already stored in that state can still be changed.
/// </summary>
/// <param name="list">The JSON name of the list.</param>
/// <param name="message">The validation error message, phrased to follow the name of the object.</param>
[AttributeUsage(AttributeTargets.Class)]
public sealed class NeedsMoreThanAttribute(string list, string message) : Attribute
{
    public string List { get; } = list;

    public string Message { get; } = message;
}

/// <summary>
/// Limits the number of items in a list and the length of its string items. The API server needs both limits to
/// estimate the cost of a CEL rule on the items.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class ItemsAttribute(int minimum, int maximum) : Attribute
{
    public int Minimum { get; } = minimum;

    public int Maximum { get; } = maximum;

    /// <summary>The maximum length of an item in characters, or 0 for no limit.</summary>
    public int MaxItemLength { get; init; }
}

/// <summary>Marks a list of strings whose items must be unique (<c>x-kubernetes-list-type: set</c>).</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class DistinctAttribute : Attribute;

/// <summary>
/// Marks a list of objects whose items are identified by a key field (<c>x-kubernetes-list-type: map</c>).
/// </summary>
/// <param name="field">The JSON name of the key field, which must be a required field.</param>
[AttributeUsage(AttributeTargets.Property)]
public sealed class KeyedByAttribute(string field) : Attribute
{
    public string Field { get; } = field;
}

/// <summary>
/// Makes server-side apply replace the object or list as a whole (<c>x-kubernetes-map-type: atomic</c> or
/// <c>x-kubernetes-list-type: atomic</c>). For example, a label selector merged from two field managers would select
/// objects that neither manager intended.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Property)]
public sealed class AtomicAttribute : Attribute;

/// <summary>
/// Preserves fields that are not in the schema instead of pruning them (<c>x-kubernetes-preserve-unknown-fields</c>).
/// Otherwise, editing an object through an old API version would drop the fields that exist only in the new version.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class PreserveUnknownFieldsAttribute : Attribute;
