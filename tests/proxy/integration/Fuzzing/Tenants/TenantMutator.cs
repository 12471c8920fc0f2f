using System.Runtime.CompilerServices;
using Clarion.Schemas;

namespace Clarion.Tests.Integration.Proxy.Fuzzing.Tenants;

/// <summary>Creates and changes the templates of whole tenants. Every result conforms to the schemas.</summary>
internal sealed class TenantMutator(Random random)
{
    private const int InitialResizes = 10;

    private readonly TemplateGenerator generator = new(random);
    private readonly ConditionalWeakTable<Template, IReadOnlyList<SchemaViolation>> violationsByObject = [];

    /// <summary>Creates a tenant that has an object for each entry of a list of kinds.</summary>
    public Template Create(IEnumerable<string> kinds, int maxBytes)
    {
        var tenant = Combine(kinds.Select(kind => generator.GenerateObject(kind)).OfType<Template>());
        for (var i = 0; i < InitialResizes; i++)
            tenant = Apply(Grow, tenant, maxBytes);
        return tenant;
    }

    /// <summary>Applies several mutations, because some costs appear only if two things change together.</summary>
    public Template Mutate(Template tenant, int maxBytes)
    {
        Func<Template, Template>[] mutations =
            [Grow, Grow, Shrink, Regenerate, Regenerate, Add, Annotate, Annotate, AddMany, Remove];
        for (var remaining = random.Next(1, 6); remaining > 0; remaining--)
            tenant = Apply(generator.Pick(mutations), tenant, maxBytes);
        return tenant;
    }

    /// <summary>Removes the items and repetitions without which a tenant still satisfies a condition.</summary>
    public Template Simplify(Template tenant, Func<Template, bool> condition)
    {
        // Outer templates come first. A change therefore leaves the positions of the visited templates as they are.
        for (var position = 0; tenant.Flatten().ElementAtOrDefault(position) is { } node; position++)
        {
            if (IsRepeated(node))
                node = TryReplace(node, node with { Copies = 1, Repeats = 1 });
            foreach (var child in node.Children.Where(child => node.IsCollection || child.IsCollection).ToList())
            {
                var others = node.Children.Where(other => !ReferenceEquals(other, child));
                node = TryReplace(node, node with { Children = [.. others] });
            }
        }

        return tenant;

        Template TryReplace(Template node, Template simpler)
        {
            var changed = tenant.Replace(node, simpler);
            if (!HasValidObjects(changed) || !condition(changed))
                return node;
            tenant = changed;
            return simpler;
        }
    }

    /// <summary>Makes a tenant larger without changing its structure.</summary>
    public Template Scale(Template tenant, int maxBytes)
    {
        for (var remaining = random.Next(1, 5); remaining > 0; remaining--)
            tenant = Apply(random.Next(3) == 0 ? Grow : DoubleRepetition, tenant, maxBytes);
        return tenant;
    }

    /// <summary>Returns the template of a tenant that has the given objects.</summary>
    private static Template Combine(IEnumerable<Template> objects) => new("", "", TenantSchemas.Tenant)
    {
        Children =
        [
            .. objects.GroupBy(item => item.Path).Select(kind =>
                new Template(kind.Key, kind.Key, TenantSchemas.Tenant.Fields[kind.Key]) { Children = [.. kind] }),
        ],
    };

    private static bool IsRepeated(Template node) => node.Copies > 1 || (node.RepeatedLength > 0 && node.Repeats > 1);

    /// <summary>Only copies with different keys make a map larger.</summary>
    private static List<Template> GetCopyableItems(Template node) =>
    [
        .. node.Children.Where(
            child => node.Schema.Type == SchemaType.Array || child.Name.Contains('@', StringComparison.Ordinal)),
    ];

    /// <returns>The changed tenant, or the original if the change is invalid or cannot be made to fit.</returns>
    private Template Apply(Func<Template, Template> mutation, Template tenant, int maxBytes)
    {
        var changed = mutation(tenant);
        while (changed.EstimateBytes() > maxBytes && changed.Flatten().Any(IsRepeated))
            changed = Shrink(changed);
        return changed.EstimateBytes() <= maxBytes && HasValidObjects(changed) ? changed : tenant;
    }

    private bool HasValidObjects(Template tenant) => tenant.Children.SelectMany(kind => kind.Children).All(IsValid);

    private bool IsValid(Template item) => violationsByObject
        .GetValue(item, _ => SchemaValidator.Validate(item.Render(), null, item.Schema, item.Path)).Count == 0;

    /// <summary>Changes a random one of the templates that satisfy a condition.</summary>
    private Template Change(Template root, Func<Template, bool> condition, Func<Template, Template?> change)
    {
        var candidates = root.Flatten().Skip(1).Where(condition).ToList();
        if (candidates.Count == 0)
            return root;
        var chosen = generator.Pick(candidates);
        return root.Replace(chosen, change(chosen) ?? chosen);
    }

    private Template Grow(Template tenant) =>
        Change(tenant, node => node.RepeatedLength > 0 || GetCopyableItems(node).Count > 0, node =>
        {
            var factor = generator.Pick([2, 4, 16]);
            if (node.Text is not null)
            {
                var maxRepeats = ((node.Schema.MaxLength ?? int.MaxValue) - node.Text.Length) / node.RepeatedLength;
                return node with { Repeats = Math.Max(Math.Min(node.Repeats * factor * factor, maxRepeats), 1) };
            }

            var item = generator.Pick(GetCopyableItems(node));
            var room = (node.Schema.MaxItems ?? int.MaxValue) - node.Children.Sum(child => child.Copies);
            return node.Replace(item, item with { Copies = Math.Min(item.Copies * factor, item.Copies + room) });
        });

    private Template DoubleRepetition(Template tenant) => Change(tenant, IsRepeated, node =>
        node.Copies > 1 ? node with { Copies = node.Copies * 2 } : node with { Repeats = node.Repeats * 2 });

    private Template Shrink(Template tenant) => Change(tenant, IsRepeated, node =>
        node.Copies > 1 ? node with { Copies = node.Copies / 2 } : node with { Repeats = node.Repeats / 2 });

    private Template Regenerate(Template root) =>
        Change(root, node => node.Text is not null, node => generator.Generate(node));

    private Template Add(Template tenant) => Change(tenant, node => node.Text is null, AddChildren);

    private Template Annotate(Template tenant) =>
        Change(tenant, node => node is { Path: TemplateGenerator.IngressAnnotations, Text: null }, AddChildren);

    /// <summary>Adds a new item with many copies to a list, which can then interact with the existing items.</summary>
    private Template AddMany(Template tenant) => Change(tenant, node => node.Schema.Type == SchemaType.Array, node =>
    {
        var added = generator.GenerateItems(node).Select(item => item with { Copies = 8 });
        return node with { Children = [.. node.Children, .. added] };
    });

    private Template Remove(Template tenant) => Change(tenant, node => node.Children.Count > 0, node =>
    {
        var removed = random.Next(node.Children.Count);
        return node with { Children = [.. node.Children.Where((_, index) => index != removed)] };
    });

    private Template AddChildren(Template node)
    {
        if (node.Schema.Type == SchemaType.Array)
            return node with { Children = [.. node.Children, .. generator.GenerateItems(node)] };
        IEnumerable<Template?> added = node.IsCollection
            ? generator.GenerateItems(node)
            : new[] { generator.GenerateField(node, generator.Pick(node.Schema.Fields.Keys.ToList())) };
        return node with { Children = [.. added.OfType<Template>().UnionBy(node.Children, child => child.Name)] };
    }
}
