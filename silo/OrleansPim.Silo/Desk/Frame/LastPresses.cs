using OrleansPim.Contracts.Identity;
using OrleansPim.Pages;

namespace OrleansPim.Silo.Desk.Frame;

/// <summary>Remembers each operator's last action per customer, so that a double click runs the action once and gets the same response.</summary>
/// <remarks>Thread-safe, and local to this process. Only the last action is kept: after a different one, the same form runs again.</remarks>
internal sealed class LastPresses(TimeProvider time)
{
    /// <summary>How long a response is reused.</summary>
    public static readonly TimeSpan Memory = TimeSpan.FromMinutes(2);

    private readonly Dictionary<string, Last> _last = [];
    private readonly Lock _gate = new();

    /// <summary>Runs an action unless the same one is running or has just succeeded. A failed action runs again.</summary>
    /// <param name="whose">Identifies the operator and the customer.</param>
    /// <param name="id">Identifies the form.</param>
    /// <param name="order">Runs the action, and returns <see cref="SeeOther"/> on success.</param>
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
