using Google.Protobuf;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Ledger.Terms;

/// <summary>One value of the <see cref="TermRegister"/>.</summary>
/// <remarks>
/// Invariant: a term that has ended is never in force again, because counts only grow and an id is entered only before any head names it. Each change returns
/// whether it changed anything, and may run again on its own result. Not thread-safe while it is being changed.
/// </remarks>
internal sealed class TermList
{
    /// <summary>The most keepers. A further one displaces the oldest, which enters again if it is alive.</summary>
    public const int MaximumKeepers = 128;

    private readonly TermsRecord _record;

    private TermList(TermsRecord record) => _record = record;

    /// <summary>Parses a value. A register without one lists nobody.</summary>
    /// <exception cref="CorruptReplicasException">The value is no list of terms.</exception>
    public static TermList Read(RegisterValue? value)
    {
        try
        {
            return new TermList(value is null ? new TermsRecord() : TermsRecord.Parser.ParseFrom(value.Payload.Span));
        }
        catch (InvalidProtocolBufferException exception)
        {
            throw new CorruptReplicasException($"{TermRegister.Name} cannot be parsed.", exception);
        }
    }

    public byte[] Write() => _record.ToByteArray();

    /// <summary>Whether a keeper has any term in force.</summary>
    public bool Lists(ulong keeper) => Find(keeper) is not null;

    /// <summary>The number of a keeper's term that is in force for a slice; <see langword="null"/> if the keeper is not listed.</summary>
    public ulong? NumberOf(ulong keeper, int slice) => Find(keeper) is { } found ? NumberOf(found, slice) : null;

    /// <summary>Lists a new keeper with term 0 of every slice, in place of earlier ones with its name and of those that are gone.</summary>
    public bool Enter(ulong keeper, string name, Func<string, bool> isGone)
    {
        if (Lists(keeper))
            return false;
        var kept = _record.Keepers.Where(other => other.Name != name && !isGone(other.Name)).TakeLast(MaximumKeepers - 1).ToList();
        _record.Keepers.Clear();
        _record.Keepers.AddRange(kept.Append(new KeeperRecord { Id = keeper, Name = name }));
        return true;
    }

    /// <summary>Ends a term. If <c>isGivenUp</c> holds for its keeper's name, it ends all of that keeper's terms, which saves a write for each slice.</summary>
    public bool End(Term term, int slice, Func<string, bool> isGivenUp)
    {
        if (Find(term.Keeper) is not { } keeper || NumberOf(keeper, slice) > term.Number)
            return false;
        if (isGivenUp(keeper.Name))
            return _record.Keepers.Remove(keeper);
        while (keeper.Ended.Count <= slice)
            keeper.Ended.Add(0);
        keeper.Ended[slice] = term.Number + 1;
        return true;
    }

    /// <summary>Ends all terms of the keepers that are gone.</summary>
    public bool RemoveGone(Func<string, bool> isGone)
    {
        var gone = _record.Keepers.Where(keeper => isGone(keeper.Name)).ToList();
        foreach (var keeper in gone)
            _record.Keepers.Remove(keeper);
        return gone.Count > 0;
    }

    /// <summary>Ends all terms.</summary>
    public bool Clear()
    {
        var hadKeepers = _record.Keepers.Count > 0;
        _record.Keepers.Clear();
        return hadKeepers;
    }

    private static ulong NumberOf(KeeperRecord keeper, int slice) => slice < keeper.Ended.Count ? keeper.Ended[slice] : 0;

    private KeeperRecord? Find(ulong keeper) => _record.Keepers.FirstOrDefault(other => other.Id == keeper);
}

/// <summary>A period in which one silo may answer from the heads of one slice that it wrote (rule T2).</summary>
/// <param name="Keeper">The id under which the silo is listed.</param>
/// <param name="Number">How many of its terms for that slice had ended before.</param>
internal readonly record struct Term(ulong Keeper, ulong Number);
