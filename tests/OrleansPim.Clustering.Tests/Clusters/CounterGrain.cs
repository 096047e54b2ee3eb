namespace OrleansPim.Tests.Clustering.Clusters;

/// <inheritdoc cref="ICounterGrain"/>
internal sealed class CounterGrain([PersistentState("count", "counters")] IPersistentState<Count> count, ILocalSiloDetails silo)
    : Grain, ICounterGrain, IRemindable
{
    public async Task<int> AddAsync()
    {
        count.State.Value++;
        await count.WriteStateAsync();
        return count.State.Value;
    }

    public Task<int> GetAsync() => Task.FromResult(count.State.Value);

    public Task ClearAsync() => count.ClearStateAsync();

    public Task<bool> ExistsAsync() => Task.FromResult(count.RecordExists);

    public Task LeaveAsync()
    {
        DeactivateOnIdle();
        return Task.CompletedTask;
    }

    public Task RemindAsync(string reminder) => this.RegisterOrUpdateReminder(reminder, TimeSpan.FromHours(1), TimeSpan.FromHours(1));

    public async Task<string[]> RemindersAsync() => [.. (await this.GetReminders()).Select(reminder => reminder.ReminderName)];

    public Task ReceiveReminder(string reminderName, TickStatus status) => Task.CompletedTask;

    public Task<string> WhereAsync() => Task.FromResult(silo.SiloAddress.ToString());
}
