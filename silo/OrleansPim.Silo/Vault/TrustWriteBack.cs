using System.Globalization;
using System.Text.RegularExpressions;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>Brings back who may do what, and what was ordered, into regions that were formed a moment ago: before anybody is served, since from then on silos write there too.</summary>
/// <remarks>Begun again after it broke off, it leaves what is there.</remarks>
internal sealed class TrustWriteBack(IVaultStore vault, DocumentPool documents, TimeProvider time)
{
    private const string Rule = "Orders that hurt many need two owners, as before.";
    private const string NoRule = "Fewer than two owners have a token that works, so one person can do everything.";

    /// <summary>Does it.</summary>
    /// <param name="secrets">The newest in the vault; <see langword="null"/> if it has none.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>What came back and what did not, a sentence or two on each line.</returns>
    /// <exception cref="ReplicationException">It is not all there: begin it again.</exception>
    /// <exception cref="VaultUnavailableException">The vault cannot be read: begin it again.</exception>
    public async Task<IReadOnlyList<string>> RunAsync(ServiceSecrets? secrets, CancellationToken cancellationToken)
    {
        var entries = await new AuditLogCopy(vault).ReadAsync(cancellationToken);
        await AuditLog.BringBackAsync(documents, entries, cancellationToken);
        var orders = entries.Select(entry => entry.Read()).OfType<AuditRecord>().ToList();
        var told = await new AccountAuditLog(documents).BringBackAsync(orders, cancellationToken);
        var record = string.Create(
            CultureInfo.InvariantCulture, $"The record of {entries.Count:N0} orders is back, and {told:N0} subscribers see what was done to their accounts. Orders that waited for a second owner have to be given again.");
        return entries.Count > 0 ? [record, await BringBackOperatorsAsync(secrets, orders, cancellationToken)] : [await BringBackOperatorsAsync(secrets, orders, cancellationToken)];
    }

    private async Task<string> BringBackOperatorsAsync(ServiceSecrets? secrets, List<AuditRecord> orders, CancellationToken cancellationToken)
    {
        if (secrets?.Files.GetValueOrDefault(OperatorCopy.FileName) is not { } copy)
            return DescribeLack("the vault has no list of them: an earlier release wrote it last, or nobody ever had a name", orders);
        try
        {
            return Describe(await OperatorStore.ListIn(documents).BringBackAsync(copy, cancellationToken));
        }
        catch (CorruptReplicasException exception)
        {
            return DescribeLack($"the vault's list of them cannot be used: {exception.Message.TrimEnd('.')}", orders);
        }
    }

    private string Describe(OperatorList list)
    {
        var now = time.GetUtcNow();
        var names = list.Entries.Where(one => one.IsValid(now)).Select(one => $"{one.Name} ({(one.IsSpare ? "spare token" : NeededRole.NameOf(one.Role))})").Order(StringComparer.Ordinal).ToList();
        var rule = list.AsksForTwo(now) ? Rule : NoRule;
        return names.Count == 0
            ? $"No operator has a token that works any more; the node's own does. {rule}"
            : $"{names.Count} {(names.Count == 1 ? "operator is" : "operators are")} back, and their tokens go on working: {string.Join(", ", names)}. {rule}";
    }

    private static string DescribeLack(string reason, List<AuditRecord> orders)
    {
        var former = FormerOperators.Find(orders);
        var who = former.Count == 0 ? "" : $" By the record of orders there were {string.Join(", ", former)}.";
        return $"So far no operator is back, since {reason}.{who} One person can do everything until two owners have tokens again: with the node's own token, pim operator add NAME --role ROLE makes one.";
    }
}

/// <summary>Who had a token by the record of orders, where the list of operators itself is lost.</summary>
/// <remarks>Nobody's token can be made from it. It reads the words of releases that kept no copy of the list, and those words stay as they are.</remarks>
internal static partial class FormerOperators
{
    /// <summary>Finds them.</summary>
    /// <param name="orders">Oldest first.</param>
    /// <returns>Each with the role, by name.</returns>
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

    [GeneratedRegex(@"^give (\S+) a token with the role (\w+)\z")]
    private static partial Regex Naming();

    [GeneratedRegex(@"^revoke the token of (\S+)\z")]
    private static partial Regex Revocation();
}
