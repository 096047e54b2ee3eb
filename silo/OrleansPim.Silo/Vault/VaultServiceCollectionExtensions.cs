using Microsoft.Extensions.Options;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Grains.Hosting;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Security;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>Registers the backup and restore services.</summary>
internal static class VaultServiceCollectionExtensions
{
    /// <summary>Registers the vault's store and, in a process that runs backups, the backup services.</summary>
    public static void AddVault(this IServiceCollection services, NodeSettings settings)
    {
        services.AddSingleton(new SyncTokenKeyFile(settings.Node));
        services.AddSingleton<RestoreKeysRun>();
        services.AddSingleton<VaultPruning>();
        services.AddSingleton<IVaultStore>(node => VaultPlace.Open(
            settings, node.GetRequiredService<TimeProvider>(), node.GetRequiredService<ILogger<VaultKeeper>>(),
            isPaced: node.GetRequiredService<JobPacing>().Regions is not null, node.GetRequiredService<JobPacing>().Drill));
        if (settings.Node.Role is NodeRole.All or NodeRole.Silo)
            services.AddPeriodicJob<WaitingPhones>().AddSingleton<VaultHolds>();
        if (!settings.KeepsVault)
            return;
        services.AddSingleton(node => new VaultCatalog(node.GetRequiredService<IVaultStore>(), node.GetRequiredService<TimeProvider>()));
        services.AddSingleton(node => new VaultKeeper(
            node.GetRequiredService<LedgerSettings>(), node.GetRequiredService<RegionSupervisor>(), settings, node.GetRequiredService<IVaultStore>(),
            node.GetRequiredService<VaultMerging>(), node.GetRequiredService<AuditMeter>(), node.GetRequiredService<TimeProvider>(),
            node.GetRequiredService<ILogger<VaultKeeper>>())
        {
            Holds = node.GetService<VaultHolds>(),
        });
        if (settings.Node.Role == NodeRole.All)
            services.AddSingleton<VaultStart>().AddSingleton<AuditLogRepair>();
        services.AddSingleton<VaultMerging>();
        services.AddHostedService(node => node.GetRequiredService<VaultMerging>());
        services.AddHostedService(node => node.GetRequiredService<VaultKeeper>());
        services.AddSingleton(node => new VaultLock((LockedVault)node.GetRequiredService<IVaultStore>(), node.GetRequiredService<VaultKeeper>(), settings));
        services.AddSingleton<VaultGauges>();
        if (!settings.PrunesVault)
            return;
        if (settings.Node.Role != NodeRole.All)
        {
            throw new StartRefusedException(
                NodeExitCode.WrongSetting,
                "Pim:Vault:AutomaticPruning is only for a single node. The vault process must not be able to delete: "
                + "schedule 'pim vault prune' with a credential of its own.");
        }

        services.AddPeriodicJob<PruningJob>();
    }

    /// <summary>Passes on the services that the admin API needs, in a process that keeps the vault.</summary>
    public static void ShareVault(this SharedServices shared) => shared.Share<VaultKeeper>().Share<VaultCatalog>().Share<VaultLock>();

    /// <summary>Registers the ledger and restore services for a process that is not a silo.</summary>
    public static void AddVaultRestores(this IServiceCollection services, NodeSettings settings)
    {
        if (settings.Node.Role is NodeRole.Restore)
            services.AddSecurity(settings.Node);
        services.AddDocuments();
        services.AddSingleton<IOptions<RegisterOptions>>(node => Options.Create(node.GetRequiredService<LedgerSettings>().RegisterOptions));
        services.AddSingleton(node =>
        {
            var (ledgers, pacing) = (PimGrainsServiceCollectionExtensions.CreateSettings(node), node.GetRequiredService<JobPacing>());
            return ledgers with { RegisterOptions = pacing.Apply(ledgers.RegisterOptions), Options = pacing.Apply(ledgers.Options) };
        });
        services.AddPimGrains(grains => settings.Replication.Apply(grains.Register));
        services.AddSingleton<RestoreAllRun>();
        services.AddSingleton<RepairRun>();
        services.AddSingleton<RecoveryRun>();
        services.AddSingleton<AuditLogRepair>();
        services.AddSingleton<DirectRestoreRun>();
        services.AddSingleton<DirectOrder>();
        services.AddSingleton(node => node.GetRequiredService<IOptions<PersonOptions>>().Value);
    }

    /// <summary>Registers the jobs that poll the vault process's status and marks, in a silo that has its URL.</summary>
    public static void AddVaultContact(this IServiceCollection services, NodeSettings settings)
    {
        if (settings.Node.Role != NodeRole.Silo || string.IsNullOrEmpty(settings.Vault.Url))
            return;
        services.AddSingleton(node => new VaultContact(
            new Uri(settings.Vault.Url), node.GetRequiredService<TimeProvider>(), node.GetRequiredService<ILogger<VaultContact>>())
        {
            Script = settings.Node.TokensNeedTls && KubernetesScript.FindNamespace(node.GetRequiredService<IConfiguration>()) is { } name
                ? KubernetesScript.In(name)
                : null,
        });
        services.AddPeriodicJob<VaultContact>();
        services.AddPeriodicJob<VaultMarkPoll>();
    }
}
