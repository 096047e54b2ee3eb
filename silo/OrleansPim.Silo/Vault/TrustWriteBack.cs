using System.Globalization;
using System.Text.RegularExpressions;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>Restores the operators and the audit log into new regions. It must finish before silos start serving, because they write there too.</summary>
/// <remarks>It can be repeated after an interruption, and keeps existing data.</remarks>
internal sealed class TrustWriteBack(IVaultStore vault, DocumentPool documents, TimeProvider time)
{
    private const string Rule = "High-impact admin actions still require approval by two owners.";
    private const string NoRule = "Fewer than two owners have a valid token, so two-person approval is off.";

    /// <summary>Restores the audit log, the per-account lists and the operators.</summary>
    /// <param name="secrets">The newest secrets in the vault; <see langword="null"/> if it has none.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>Report lines on what was and was not restored.</returns>
    /// <exception cref="ReplicationException">The restore is incomplete and must be repeated.</exception>
    /// <exception cref="VaultUnavailableException">The vault cannot be read. The restore must be repeated.</exception>
    public async Task<IReadOnlyList<string>> RunAsync(ServiceSecrets? secrets, CancellationToken cancellationToken)
    {
        var (entries, _) = await new AuditLogCopy(vault).SalvageAsync(cancellationToken);
        await AuditLog.BringBackAsync(documents, entries, cancellationToken);
        var orders = entries.Select(entry => entry.Read()).OfType<AuditRecord>().ToList();
        var told = await new AccountAuditLog(documents).BringBackAsync(orders, cancellationToken);
        var record = string.Create(
            CultureInfo.InvariantCulture, $"Audit log entries restored: {entries.Count:N0}. Subscribers who can see the admin actions on their accounts: "
                + $"{told:N0}. Admin actions that were awaiting approval must be requested again.");
        return entries.Count > 0 ? [record, await BringBackOperatorsAsync(secrets, orders, cancellationToken)] : [await BringBackOperatorsAsync(secrets, orders, cancellationToken)];
    }

    private async Task<string> BringBackOperatorsAsync(ServiceSecrets? secrets, List<AuditRecord> orders, CancellationToken cancellationToken)
    {
        if (secrets?.Files.GetValueOrDefault(OperatorCopy.FileName) is not { } copy)
            return DescribeLack("the vault has no operator list: an earlier version wrote it last, or no operator was ever added", orders);
        try
        {
            return Describe(await OperatorStore.ListIn(documents).BringBackAsync(copy, cancellationToken));
        }
        catch (CorruptReplicasException exception)
        {
            return DescribeLack($"the vault's operator list cannot be used: {exception.Message.TrimEnd('.')}", orders);
        }
    }

    private string Describe(OperatorList list)
    {
        var now = time.GetUtcNow();
        var names = list.Entries.Where(one => one.IsValid(now))
            .Select(one => $"{one.Name} ({(one.IsSpare ? "break-glass token" : NeededRole.NameOf(one.Role))})").Order(StringComparer.Ordinal).ToList();
        var rule = list.AsksForTwo(now) ? Rule : NoRule;
        return names.Count == 0
            ? $"No operator has a valid token. The node's own token still works. {rule}"
            : $"{names.Count} {(names.Count == 1 ? "operator" : "operators")} restored with valid tokens: {string.Join(", ", names)}. {rule}";
    }

    private static string DescribeLack(string reason, List<AuditRecord> orders)
    {
        var former = FormerOperators.Find(orders);
        var who = former.Count == 0 ? "" : $" The audit log shows these operators: {string.Join(", ", former)}.";
        return $"No operators were restored, because {reason}.{who} Two-person approval is off until two owners have tokens again. "
            + "To create a token, use the node's own token to run: pim operator add NAME --role ROLE";
    }
}

/// <summary>Derives the former operators from the audit log if the operator list is lost.</summary>
/// <remarks>Tokens cannot be recovered. The patterns match the fixed audit texts of versions that did not back up the list.</remarks>
internal static partial class FormerOperators
{
    /// <summary>Finds the operators who were added and not revoked.</summary>
    /// <param name="orders">The audit records, oldest first.</param>
    /// <returns>Each operator's name and role, sorted by name.</returns>
    public static IReadOnlyList<string> Find(IEnumerable<AuditRecord> orders)
    {
        var roles = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var order in orders)
        {
            if (Naming().Match(order.What) is { Success: true } named)
                roles[named.Groups[1].Value] = named.Groups[2].Value;
            else if (Revocation().Match(order.What) is { Success: true } revoked)
                roles.Remove(revoked.Groups[1].Value);
        }

        return [.. roles.Select(one => $"{one.Key} ({one.Value})")];
    }

    /// <summary>Whether an action added or revoked an operator.</summary>
    public static bool IsAboutOperator(AuditRecord order) => Naming().IsMatch(order.What) || Revocation().IsMatch(order.What);

    [GeneratedRegex(@"^give (\S+) a token with the role (\w+)\z")]
    private static partial Regex Naming();

    [GeneratedRegex(@"^revoke the token of (\S+)\z")]
    private static partial Regex Revocation();
}
