using Clarion.Routing.Snapshots;
using Clarion.Translation.Ingresses.Nginx;
using Clarion.Translation.Ingresses.Parsing;
using Clarion.Translation.Inputs;
using Clarion.Translation.Reasons;

namespace Clarion.Translation.Ingresses.Admission;

/// <summary>
/// Selects the hosts and aliases that the namespace of an Ingress may use. No later stage sees the others, so they
/// cannot affect a rule, a certificate or a setting.
/// </summary>
internal sealed class AdmittedHosts
{
    /// <summary>The limit for one Ingress, because each error lists the namespaces of a domain.</summary>
    private const int MaxErrors = 32;

    /// <param name="settings">The source of the aliases.</param>
    public AdmittedHosts(Tenancy tenancy, string ns, IEnumerable<HostSpec> specs, NginxSettings settings)
    {
        foreach (var spec in specs)
        {
            if (tenancy.Allows(ns, spec.Host))
            {
                Hosts.Add(spec);
                continue;
            }

            HasRejectedRule |= spec.HasRule;

            // Every default backend is a candidate for unknown hosts, although few are meant for them.
            if (spec is not { Host: "", HasRule: false } && Errors.Count < MaxErrors)
                Errors.Add(tenancy.CreateError(ns, spec.Host));
        }

        foreach (var alias in HostAlias.CreateAll(settings, specs).Where(alias => tenancy.Allows(ns, alias.Source)))
        {
            // A server alias repeats the rules of all namespaces on its source.
            var users = alias.IsRedirect ? [ns] : tenancy.FindNamespaces(alias.Source);
            if (users.FirstOrDefault(user => !tenancy.Allows(user, alias.Host)) is not { } unassigned)
                Aliases.Add(alias);
            else if (Errors.Count < MaxErrors)
                Errors.Add(tenancy.CreateError(unassigned, alias.Host).AtAnnotation(alias.Annotation));
        }
    }

    public List<HostSpec> Hosts { get; } = [];

    public List<HostAlias> Aliases { get; } = [];

    public bool HasRejectedRule { get; }

    public List<Diagnostic> Errors { get; } = [];
}
