using OrleansPim.Contracts.Identity;
using OrleansPim.Pages;

namespace OrleansPim.Silo.Desk.Frame;

/// <summary>Remembers the last order of each person for each customer, so that a double click is one order with one answer.</summary>
/// <remarks>Thread-safe. Only the last one: after another order, the same form means it anew. Known to this process alone.</remarks>
internal sealed class LastPresses(TimeProvider time)
{
    /// <summary>How long an answer is given again.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(2);

    private readonly Dictionary<string, Last> _last = [];
    private readonly Lock _gate = new();

    /// <summary>Gives an order, unless the same is under way or was just done; one that was not done is tried again.</summary>
    /// <param name="whose">Names the person and the customer.</param>
    /// <param name="id">Names the form.</param>
    /// <param name="order">Gives it; answers with <see cref="SeeOther"/> once it is done.</param>
    public Task<IResult> RunOnceAsync(string whose, RequestId id, Func<Task<IResult>> order)
    {
        Last last;
        lock (_gate)
        {
            foreach (var (key, _) in _last.Where(one => one.Value.IsOver(time)))
                _last.Remove(key);
            if (!_last.TryGetValue(whose, out last!) || last.Id != id)
                _last[whose] = last = new Last(id, time, order);
        }

        return last.Answer.Value;
    }

    private sealed class Last
    {
        private long _doneAt;
        private volatile bool _hasEnded;
        private bool _isDone;

        public Last(RequestId id, TimeProvider time, Func<Task<IResult>> order) => (Id, Answer) = (id, new Lazy<Task<IResult>>(() => RunAsync(time, order)));

        public RequestId Id { get; }

        public Lazy<Task<IResult>> Answer { get; }

        public bool IsOver(TimeProvider time) => _hasEnded && (!_isDone || time.GetElapsedTime(_doneAt) > Memory);

        private async Task<IResult> RunAsync(TimeProvider time, Func<Task<IResult>> order)
        {
            try
            {
                var answer = await order();
                (_isDone, _doneAt) = (answer is SeeOther, time.GetTimestamp());
                return answer;
            }
            finally
            {
                _hasEnded = true;
            }
        }
    }
}
