using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Subscribers;

namespace OrleansPim.Tests.Grains.Subscribers;

/// <summary>A witness that remembers nothing, and lets a test do something when it is asked or told.</summary>
internal sealed class HookedWitness : ILedgerWitness
{
    /// <summary>Before a ledger is read.</summary>
    public Action OnRecall { get; set; } = () => { };

    /// <summary>After the next commit, once.</summary>
    public Action OnNote { get; set; } = () => { };

    public LedgerSighting? Recall(SubscriberId subscriber)
    {
        OnRecall();
        return null;
    }

    public void Note(SubscriberId subscriber, LedgerSighting sighting)
    {
        var next = OnNote;
        OnNote = () => { };
        next();
    }
}
