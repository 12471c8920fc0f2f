using System.Text.Json;
using Clarion.Api;
using Clarion.Model.Services;

namespace Clarion.Migration.Sources;

/// <summary>Finds the Services that have or request the same IP, but that cannot share it in Clarion.</summary>
internal sealed class SharedAddresses
{
    private readonly Dictionary<IpAddress, List<InputObject>> usersByAddress = [];
    private readonly Dictionary<InputObject, ServiceRequest> requests = [];

    /// <summary>Records that a Service uses an address, and reports a conflict with an earlier Service.</summary>
    /// <param name="field">The field of the Service that contains the address.</param>
    public void Add(ObjectReport report, string field, IpAddress address)
    {
        var service = report.Input;
        usersByAddress.TryAdd(address, []);
        var users = usersByAddress[address];
        try
        {
            // Files can contain several versions of one Service.
            var rival = users.Where(user => user.Title != service.Title).Select(Parse)
                .FirstOrDefault(other => !SharingRules.CanShare(other, Parse(service)));
            if (rival is not null)
            {
                report.Lose(field,
                    $"{SharingRules.DescribeConflict(address, rival, Parse(service))}. One Service would lose the IP.",
                    "Give both Services the same metallb.io/allow-shared-ip annotation, different ports and "
                    + "externalTrafficPolicy Cluster.",
                    LossImpact.FixedIP);
            }
        }
        catch (JsonException exception)
        {
            report.Lose(field, $"Several Services use {address}, and {exception.Path} cannot be read in one of them.",
                "Correct the type of the value, or render the file if it is a template.", LossImpact.Invalid);
        }

        users.Add(service);
    }

    /// <exception cref="JsonException">A field has the wrong type.</exception>
    private ServiceRequest Parse(InputObject service)
    {
        if (!requests.TryGetValue(service, out var request))
        {
            request = ServiceParser.Parse(service.Json.Deserialize(Kinds.Service.Json)!);
            requests.Add(service, request);
        }

        return request;
    }
}
