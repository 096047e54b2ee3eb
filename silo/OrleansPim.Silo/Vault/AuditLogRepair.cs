using System.Globalization;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Files;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>Copies the audit entries that only the vault has back to the regions, for a recovery and for <c>pim vault repair --audit-log</c>.</summary>
internal sealed class AuditLogRepair(NodeSettings settings, IVaultStore vault, DocumentPool documents, AuditLog log)
{
    /// <summary>Merges the logs, and prints what an operator has to repeat.</summary>
    /// <exception cref="ReplicationException">The merge is incomplete, and must be repeated.</exception>
    /// <exception cref="VaultUnavailableException">The vault cannot be read.</exception>
    public async Task RunAsync(TextWriter console, CancellationToken cancellationToken)
    {
        var copied = await AuditLogMerge.RunAsync(documents, await new AuditLogCopy(vault).ReadAsync(cancellationToken), cancellationToken);
        await console.WriteLineAsync(
            string.Create(CultureInfo.InvariantCulture, $"Audit log entries copied from the vault: {copied.Count:N0}."), CancellationToken.None);
        foreach (var action in copied.Select(entry => entry.Read()).OfType<AuditRecord>().Where(FormerOperators.IsAboutOperator))
            await console.WriteLineAsync(
                $"The regions may lack this change of the operators. Check pim operator list, and repeat it: {action.What}", CancellationToken.None);
        await SetAsideCheckpointAsync(console, cancellationToken);
    }

    // The checkpoint names an entry that no survivor has. It would report every later entry as a truncation.
    private async Task SetAsideCheckpointAsync(TextWriter console, CancellationToken cancellationToken)
    {
        var path = NodeFiles.SeenOrders(Path.GetFullPath(settings.Node.DataPath))!;
        if (!File.Exists(path) || await log.VerifyAsync(known: null, cancellationToken) is not { Problems: [var problem, ..] } findings)
            return;
        var aside = NodeFiles.Replaced(path, findings.Newest.Number.ToString(CultureInfo.InvariantCulture));
        AtomicFile.Rename(path, aside);
        await console.WriteLineAsync($"{problem} The vault lacks that too. The node's checkpoint of the audit log is now in {aside}.", CancellationToken.None);
    }
}
