using Clarion.Translation.Inputs;

namespace Clarion.Translation.Routes;

/// <summary>An immutable list of the routes that each incremental translation has touched, newest first.</summary>
public sealed class RouteChangeLog
{
    /// <summary>The number of translations after which the list starts again, to bound its memory.</summary>
    private const int MaxLength = 1_000;

    private readonly IReadOnlyCollection<RouteId> routes = [];
    private readonly RouteChangeLog? previous;
    private readonly int length;

    internal RouteChangeLog()
    {
    }

    private RouteChangeLog(IReadOnlyCollection<RouteId> routes, RouteChangeLog previous)
    {
        this.routes = routes;
        this.previous = previous;
        length = previous.length + 1;
    }

    /// <summary>Returns the routes whose status may differ from an earlier result, or null if any route may.</summary>
    /// <param name="earlier">The log of the earlier result, or null if there is none.</param>
    public HashSet<RouteId>? FindChangedSince(RouteChangeLog? earlier)
    {
        var changed = new HashSet<RouteId>();
        for (var entry = this; entry is not null; entry = entry.previous)
        {
            if (entry == earlier)
                return changed;
            changed.UnionWith(entry.routes);
        }

        return null;
    }

    internal RouteChangeLog Append(IReadOnlyCollection<RouteId> changed)
    {
        if (changed.Count == 0)
            return this;
        return length == MaxLength ? new RouteChangeLog() : new RouteChangeLog(changed, this);
    }
}
