using System.Globalization;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Restoring;

namespace OrleansPim.Silo.Vault;

/// <summary>The console output of the step in which a recovery uses the vault.</summary>
internal sealed class CatchUpReport(TextWriter console)
{
    private const int MaximumNamed = 20;

    private readonly TextWriter _console = TextWriter.Synchronized(console);
    private readonly List<string> _named = [];
    private long _checked;
    private long _continued;
    private long _restored;
    private long _lacking;

    /// <summary>The number of findings that need an operator.</summary>
    public long Problems { get; private set; }

    /// <summary>Says how far the step is. It may be called from any thread.</summary>
    public string DescribeProgress() => $"Subscribers compared with the vault: {Count(Interlocked.Read(ref _checked))}.";

    /// <summary>Counts a subscriber, and prints at once what needs an operator. Calls must not overlap.</summary>
    public void Add(LedgerId subscriber, CatchUpResult result)
    {
        var id = subscriber.Value;
        Interlocked.Increment(ref _checked);
        switch (result.Effect)
        {
            case CatchUpEffect.Continued:
                _continued++;
                break;
            case CatchUpEffect.Restored:
                if (++_restored <= MaximumNamed)
                    _named.Add(id);
                break;
            case CatchUpEffect.Forked:
                Tell($"{id} has another history in the regions than in the vault, and keeps that of the regions. Compare them later: pim vault forks {id}");
                break;
            case CatchUpEffect.HeadLost:
                Tell($"{id} has lost its head, and the regions have later changes than the vault. Continue from those later: pim subscriber accept-loss {id}");
                break;
            case CatchUpEffect.Erased:
                Tell($"{id} was deleted and erased after the regions' copy was made. Delete the account again later: pim subscriber delete {id}");
                break;
        }

        if (result.OmitsItems)
            Tell($"{id} lacks items that an earlier restore could not read from the vault. Restore them later: pim vault restore {id} --only-missing");
        if (result.Lost.Count > 0)
            Tell($"{id} is missing changes {string.Join(", ", result.Lost)}.");
        if (result.Missing is not { } missing)
            return;
        _lacking++;
        Tell(missing);
    }

    /// <summary>Prints the totals, and how recent the vault is.</summary>
    public void End(VaultAudit audit)
    {
        foreach (var gap in audit.Sentences)
            Tell(gap);
        if (_lacking > 0)
            _console.WriteLine(RestoreAllReport.DescribePending(_lacking));
        if (UnsealedFiles.Describe(audit.Unsealed) is { } unsealed)
            _console.WriteLine(unsealed);
        var names = string.Join(", ", _named.Order(StringComparer.Ordinal).Concat(_restored > _named.Count ? ["..."] : []));
        _console.WriteLine($"{DescribeProgress()} Continued from it: {Count(_continued)}. Only the vault had: {Count(_restored)}"
            + (_restored > 0 ? $" ({names})." : "."));
        if (audit.Time is not { } time)
            return;
        _console.WriteLine(FormattableString.Invariant($"The changes since {time.AsOf:u} are lost unless a region had them."));
        if (time.Warning is { } warning)
            _console.WriteLine(warning);
    }

    private static string Count(long number) => number.ToString("N0", CultureInfo.InvariantCulture);

    private void Tell(string problem)
    {
        Problems++;
        _console.WriteLine($"Incomplete: {problem}");
    }
}
