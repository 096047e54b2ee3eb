using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Subscribers;

namespace OrleansPim.Tests.Grains.Subscribers;

/// <summary>Stops whoever goes on committing after the first commit that it hears of.</summary>
/// <param name="stop">What is cancelled.</param>
internal sealed class StoppingWitness(CancellationTokenSource stop) : ILedgerWitness
{
    private long? _opened;

    /// <inheritdoc/>
    public LedgerSighting? Recall(SubscriberId subscriber) => null;

    /// <inheritdoc/>
    public void Note(SubscriberId subscriber, LedgerSighting sighting)
    {
        // The first sighting is that of the ledger as it was opened.
        _opened ??= sighting.Sequence;
        if (sighting.Sequence > _opened)
            stop.Cancel();
    }
}
