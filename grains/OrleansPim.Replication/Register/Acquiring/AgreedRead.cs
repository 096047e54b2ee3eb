using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register.Leading;
using OrleansPim.Replication.Seals;

namespace OrleansPim.Replication.Register.Acquiring;

/// <summary>The outcome of reading all replicas of a register, repeated while they disagree.</summary>
/// <param name="Requests">The last round of reads.</param>
/// <param name="Answers">Their responses.</param>
/// <param name="Decision">What follows from them.</param>
internal readonly record struct AgreedRead(AnswerCollector Requests, ReplicaAnswer[] Answers, ReadDecision Decision)
{
    /// <summary>The number of times a read checks whether a quorum has caught up with the newest record, before it writes that record itself.</summary>
    private const int MaximumAttempts = 5;

    /// <summary>Reads all replicas.</summary>
    /// <remarks>
    /// <para>
    /// A value on which a quorum agrees may still be stale, because one store may be rolled back and another may lag (rule V2d). So the result must be at
    /// least as new as the newest record of the first attempt. To settle is to acquire the register, so that a value becomes chosen. The cases:
    /// </para>
    /// <para>1. A quorum agrees on such a value, or the result is "absent" or a failure: return it.</para>
    /// <para>2. A quorum agrees on an older value: read again, because the newer record is usually a write in flight. After five attempts, settle.</para>
    /// <para>3. No quorum agrees: settle at once in the first attempt; in later attempts, continue as in case 2.</para>
    /// <para>4. The caller may not write, and so cannot settle: it gets any agreed value, and otherwise waits for another proposer to settle.</para>
    /// </remarks>
    /// <exception cref="QuorumUnavailableException">In case 4, the replicas kept disagreeing.</exception>
    public static async Task<AgreedRead> RunAsync(RegisterContext context, Leadership? leadership, bool maySettle, CancellationToken cancellationToken)
    {
        var quorum = context.Regions.Quorum;
        AcceptedAt? newest = null;
        for (var attempt = 1; ; attempt++)
        {
            var reads = RegisterReads.Start(context, answers => new Votes(answers, quorum).Read != ReadDecision.Wait, leadership, cancellationToken);
            var answers = await RegisterReads.WaitForAllAsync(context, reads, static region => region.Figures.Reads, cancellationToken);
            var read = new AgreedRead(reads, answers, new Votes(answers, quorum).Read);
            var mayWrite = maySettle && context.Regions.Seals.MayWrite;
            newest ??= answers.Max(answer => answer.Record?.Accepted ?? AcceptedAt.Nothing);
            var isStale = read.Decision == ReadDecision.Chosen && mayWrite && read.RecordOf(quorum).Accepted < newest;
            if (!isStale && (read.Decision != ReadDecision.Settle || (mayWrite && attempt == 1)))
                return read;
            if (mayWrite && attempt == MaximumAttempts)
                return read with { Decision = ReadDecision.Settle };
            if (!mayWrite && attempt >= context.Options.MaximumAcquireAttempts)
            {
                var reason = maySettle ? RecordSeals.NoKey : "A write is in flight.";
                throw new QuorumUnavailableException($"The replicas of register {context.Name} currently disagree. {reason}");
            }

            if (!mayWrite)
                await context.BackOffAsync(attempt, cancellationToken);
        }
    }

    /// <summary>The chosen record. Two quorums intersect, so at most one accepted value has a quorum, and any of its records will do.</summary>
    public RegisterRecord RecordOf(Quorum quorum)
    {
        var answers = Answers;
        return answers.First(answer => answer.Record is { } record && answers.Count(other => other.Record?.Accepted == record.Accepted) >= quorum.Size).Record!;
    }

    /// <summary>Queues each damaged replica for the scrub.</summary>
    /// <remarks>A register that is only read has no lane that would repair it. With one more failed region, it would then have no quorum.</remarks>
    public void QueueDamaged(RegisterContext context)
    {
        for (var index = 0; index < Answers.Length; index++)
        {
            if (Answers[index] is { Kind: AnswerKind.Damaged } or { IsUnreadable: true })
                context.Regions.Regions[index].Repairs.Add(context.Name.Key);
        }
    }
}
