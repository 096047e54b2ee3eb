namespace OrleansPim.Replication.Repair.Rebuild;

/// <summary>Lets concurrent operations wait for each other at one point, so that their next requests can be batched.</summary>
/// <param name="members">The number of operations. Each must join, and must leave even if it fails.</param>
/// <remarks>Thread-safe. The barrier opens when every member has arrived or left, so no member waits longer than the slowest takes.</remarks>
internal sealed class AsyncBarrier(int members)
{
    // Continuations run synchronously, one right after the other, so that their requests reach the store together.
    private readonly TaskCompletionSource _complete = new();
    private int _awaited = members;

    /// <summary>Creates the handle of one member.</summary>
    public Member Join() => new(this);

    private void Arrive()
    {
        if (Interlocked.Decrement(ref _awaited) == 0)
            _complete.SetResult();
    }

    /// <summary>One member's handle. Not thread-safe.</summary>
    internal sealed class Member(AsyncBarrier barrier)
    {
        private bool _hasArrived;

        /// <summary>Waits for the other members. Once the barrier is open, it returns at once.</summary>
        public Task ArriveAsync()
        {
            Leave();
            return barrier._complete.Task;
        }

        /// <summary>Stops the other members from waiting for this one. Idempotent.</summary>
        public void Leave()
        {
            if (_hasArrived)
                return;
            _hasArrived = true;
            barrier.Arrive();
        }
    }
}
