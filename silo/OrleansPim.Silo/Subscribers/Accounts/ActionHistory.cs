using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security.Audit;

namespace OrleansPim.Silo.Subscribers.Accounts;

/// <summary>What one credential did to one part of an account in a period.</summary>
/// <param name="Subject">The part, such as the plan or the suspension. An action and its opposite have the same subject.</param>
/// <param name="First">The first such action since another credential's. Its <see cref="AuditRecord.Before"/> is the state to return to.</param>
/// <param name="IsOverruled">Whether another credential, or this one after the period, has acted on that part since.</param>
internal sealed record PastAction(string Subject, AuditRecord First, bool IsOverruled);

/// <summary>Finds a credential's actions on accounts in the audit log.</summary>
internal static class ActionHistory
{
    /// <summary>The descriptions of the actions that close single sign-on and then secure the account.</summary>
    public const string BlockText = "block single sign-on, and secure the account", RefuseText = "refuse the single sign-on identity, and secure the account";

    /// <summary>The second subject of those actions.</summary>
    public const string Provider = "single sign-on";

    /// <summary>Returns the actions of a period, for the accounts whose ids follow a cursor.</summary>
    /// <exception cref="ReplicationException">The log cannot be read now.</exception>
    public static async Task<ILookup<string, PastAction>> ReadAsync(AuditLog log, UndoPeriod period, string? after, CancellationToken cancellationToken)
    {
        var (found, later, cancelled) = (new Dictionary<(string Id, string Subject), PastAction>(), new HashSet<(string, string)>(), new HashSet<Guid>());
        for (long? number = null; number != 0;)
        {
            var page = await log.ReadAsync(number, cancellationToken);
            if (number is not null && page.Entries.Count == 0)
                throw new CorruptReplicasException($"Page {number} of the audit log is missing. Run: pim audit verify");
            var records = page.Entries.Reverse().Select(entry => entry.Read()).OfType<AuditRecord>().Where(record => record.At >= period.Since).ToList();
            records.ForEach(Take);

            // The search ends (0) only at a page whose entries are all too old, because a single old entry may have been logged late.
            number = records.Count == 0 && page.Entries.Count > 0 ? 0 : page.Pages;
        }

        return found.ToLookup(pair => pair.Key.Id, pair => pair.Value, StringComparer.Ordinal);

        // The newest entry comes first.
        void Take(AuditRecord record)
        {
            if (record.Undone is { } claim)
                cancelled.Add(claim);
            if (!record.IsTold || cancelled.Contains(record.Id) || record.Kind is AccountOrderKinds.UndoActions or AccountOrderKinds.LastUse)
                return;
            Note(record, SubjectOf(record));
            if (record.What.StartsWith(BlockText, StringComparison.Ordinal) || record.What.StartsWith(RefuseText, StringComparison.Ordinal))
                Note(record, Provider);
        }

        void Note(AuditRecord record, string subject)
        {
            var isOwn = record.By == period.By && !(record.At > period.Until);
            foreach (var id in record.For.Where(id => string.CompareOrdinal(id, after) > 0))
            {
                // If the credential has repeated what another one reversed, the repetition is undone.
                var isOverruled = later.Contains((id, subject));
                if (!isOwn)
                    later.Add((id, subject));
                else if (!isOverruled || !found.ContainsKey((id, subject)))
                    found[(id, subject)] = new PastAction(subject, record, isOverruled);
            }
        }
    }

    private static string SubjectOf(AuditRecord record) => record.Kind switch
    {
        AccountOrderKinds.Suspend or AccountOrderKinds.Resume => AccountOrderKinds.Suspend,
        AccountOrderKinds.DeleteAccount or AccountOrderKinds.ReturnAccount => AccountOrderKinds.DeleteAccount,
        AccountOrderKinds.Plan or AccountOrderKinds.Number or AccountOrderKinds.Profile or AccountOrderKinds.SendLink => record.Kind,
        AccountOrderKinds.Secure => record.Kind,
        AccountOrderKinds.SuspendDevice or AccountOrderKinds.ResumeDevice => $"suspension of {record.Device}",
        AccountOrderKinds.RevokeDevice or AccountOrderKinds.ReturnDevice or AccountOrderKinds.AddDevice => $"access of {record.Device}",
        _ => record.What,
    };
}

/// <summary>The actions that an undo reverses.</summary>
/// <param name="By">The name of the operator or program.</param>
/// <param name="Since">The start of the period.</param>
/// <param name="Until">Its end; <see langword="null"/> for now.</param>
internal sealed record UndoPeriod(string By, DateTimeOffset Since, DateTimeOffset? Until);
