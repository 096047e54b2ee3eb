using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Configuration;
using OrleansPim.Clustering.Documents;
using OrleansPim.Clustering.Reminders;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Clustering.Hosting;

/// <summary>Registers reminders on the quorum register.</summary>
public static class QuorumReminderSiloBuilderExtensions
{
    /// <summary>Stores grain reminders on a quorum of regions. The service container must provide a <see cref="RegionSet"/>.</summary>
    /// <param name="silo">The silo builder.</param>
    public static ISiloBuilder UseQuorumReminderService(this ISiloBuilder silo)
    {
        silo.AddReminders();
        silo.Services.AddDocuments();
        silo.Services.AddSingleton<IReminderTable>(provider => new QuorumReminderTable(
            provider.GetRequiredService<IOptions<ClusterOptions>>().Value.ServiceId, provider.GetRequiredService<DocumentPool>()));
        return silo;
    }
}
