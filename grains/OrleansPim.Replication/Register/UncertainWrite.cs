using System.Diagnostics.CodeAnalysis;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Replication.Register;

/// <summary>One value to be written to a register, over several attempts. The only place that handles a write with an unknown outcome (rule B1).</summary>
/// <remarks>
/// <para>
/// Invariant: once an attempt may have reached a replica (<see cref="MayBeDone"/>), every failure is reported as an unknown outcome. A minority that holds the
/// attempt can still get it chosen, until a higher ballot chooses another value.
/// </para>
/// <para>After such an attempt the caller acquires a higher ballot with <see cref="LeadAsync"/>, and distinguishes three cases by the chosen value:</para>
/// <para>1. It has the write id of an attempt (<see cref="IsIn"/>): the write has succeeded.</para>
/// <para>2. It is still the previous value: the caller sends the value again, which supersedes the earlier attempts.</para>
/// <para>3. It is another proposer's value: no attempt can be chosen any more, and only that value's content can show whether one was chosen before.</para>
/// <para>One call at a time.</para>
/// </remarks>
internal sealed class UncertainWrite(QuorumRegister register, IIdSource ids)
{
    /// <summary>The maximum number of attempts before the outcome is reported as unknown.</summary>
    public const int MaximumAttempts = 3;

    private readonly List<Guid> _writeIds = new(1);

    /// <summary>The number of attempts that may have taken effect.</summary>
    public int Attempts => _writeIds.Count;

    /// <summary>Whether an attempt may have been chosen, or may still be chosen.</summary>
    public bool MayBeDone => _writeIds.Count > 0;

    /// <summary>The lowest version that the value may receive.</summary>
    public long AtLeast { get; init; }

    /// <summary>The failure of the last attempt that left the outcome unknown.</summary>
    public ReplicationException? LastFailure { get; private set; }

    /// <summary>Whether <paramref name="value"/> was written by one of the attempts.</summary>
    public bool IsIn([NotNullWhen(true)] RegisterValue? value) => value is not null && _writeIds.Contains(value.WriteId);

    /// <summary>Acquires the register.</summary>
    /// <param name="cancellationToken">Cancels the wait, but only while no attempt may have taken effect.</param>
    /// <returns>The chosen value; <see langword="null"/> if there is none.</returns>
    /// <exception cref="OutcomeUnknownException">The acquisition failed, and an earlier attempt may have taken effect.</exception>
    /// <exception cref="ReplicationException">The acquisition failed, and nothing was sent.</exception>
    public async Task<RegisterValue?> LeadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await register.AcquireAsync(MayBeDone ? CancellationToken.None : cancellationToken);
        }
        catch (ReplicationException exception) when (MayBeDone)
        {
            throw Unknown(exception);
        }
    }

    /// <summary>Makes one attempt.</summary>
    /// <param name="payload">The value, identical in each attempt. The caller must not modify it afterwards.</param>
    /// <returns>The chosen value; <see langword="null"/> if the outcome is unknown, in which case the caller continues with <see cref="LeadAsync"/>.</returns>
    /// <exception cref="OutcomeUnknownException">The outcome is still unknown after the last attempt.</exception>
    /// <exception cref="ReplicationException">The first attempt definitely had no effect.</exception>
    public async Task<RegisterValue?> TrySendAsync(ReadOnlyMemory<byte> payload)
    {
        var writeId = ids.NextId();
        _writeIds.Add(writeId);
        try
        {
            return new RegisterValue(await register.WriteAboveAsync(payload, writeId, AtLeast, CancellationToken.None), writeId, payload);
        }
        catch (ReplicationException exception) when (exception is OutcomeUnknownException || _writeIds.Count > 1)
        {
            // The first attempt may still be chosen, so the rejection of a later one proves nothing.
            LastFailure = exception;
            return _writeIds.Count < MaximumAttempts ? null : throw Unknown(exception);
        }
        catch (ReplicationException)
        {
            _writeIds.Clear();
            throw;
        }
    }

    /// <summary>Wraps a failure as an unknown outcome.</summary>
    public OutcomeUnknownException Unknown(ReplicationException exception) =>
        new($"A write of register {register.Name} was sent {_writeIds.Count} times. {exception.Message}", exception);
}
