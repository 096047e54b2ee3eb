using Orleans.Providers;
using Orleans.Transactions.Abstractions;

namespace OrleansPim.Tests.Clustering.Storage.Moving.Kinds;

/// <summary>Changes its number in a transaction.</summary>
[GrainType("tally-transactions")]
internal sealed class TransactionTallyGrain(
    [TransactionalState("tally", ProviderConstants.DEFAULT_PUBSUB_PROVIDER_NAME)] ITransactionalState<Tally> tally, ITransactionClient transactions) : Grain, ITallyGrain
{
    public async Task<int> AddAsync()
    {
        var value = 0;
        await transactions.RunTransaction(TransactionOption.Create, async () => value = await tally.PerformUpdate(state => ++state.Value));
        return value;
    }
}
