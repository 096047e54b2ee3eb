using System.Globalization;
using Orleans.Serialization.Serializers;
using Orleans.Storage;
using OrleansPim.Clustering.Documents;
using OrleansPim.Clustering.Storage.Moving;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Clustering.Storage;

/// <summary>Stores each grain state in a register. A write is conditional on the version, and returns once a quorum of regions has it.</summary>
/// <remarks>
/// An unreadable state is never treated as new: a missing quorum throws <see cref="QuorumUnavailableException"/>, and damage throws
/// <see cref="CorruptReplicasException"/>. Two activations of one grain cannot overwrite each other, however long one of them was paused.
/// Thread-safe.
/// </remarks>
/// <param name="name">The storage's name.</param>
/// <param name="service">The application's service id: two applications may share the regions.</param>
/// <param name="serializer">Serializes the states.</param>
/// <param name="activators">Creates the initial state of a grain that has no stored one.</param>
/// <param name="documents">The registers.</param>
internal sealed class QuorumGrainStorage(
    string name, string service, IGrainStorageSerializer serializer, IActivatorProvider activators, DocumentPool documents) : IGrainStorage
{
    /// <summary>Records whether states may still be in a former provider.</summary>
    internal MoveRecord Moves { get; } = new(name, new RegisterName(new BlobKey($"moves/{KeyText.Of(service)}/{KeyText.Of(name)}")), documents);

    /// <summary>The longest state, in bytes after serialization.</summary>
    public const int MaximumLength = RegisterRecord.MaximumPayloadLength - StateFrame.HeaderLength;

    /// <summary>The prefix of every state's blob key.</summary>
    public const string KeyPrefix = "states/";

    private string Serializer => serializer.GetType().Name;

    /// <inheritdoc/>
    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ReadStateAsync(stateName, grainId, grainState, CancellationToken.None);

    /// <inheritdoc/>
    /// <exception cref="ReplicationException">The state cannot be determined now; nothing was changed.</exception>
    /// <exception cref="OrleansException">The serializer cannot read it as a <typeparamref name="T"/>; nothing was changed.</exception>
    public async Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var stored = await RegisterOf(stateName, grainId).ReadAsync(cancellationToken);
        if (!stored.Frame.IsHere)
            await Moves.DemandNoneAsync(stored.Frame.Kind, cancellationToken);
        Show(stateName, grainId, stored, grainState);
    }

    /// <inheritdoc/>
    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        WriteStateAsync(stateName, grainId, grainState, CancellationToken.None);

    /// <inheritdoc/>
    /// <exception cref="InconsistentStateException">Another writer has changed the state since it was read; nothing was written.</exception>
    /// <exception cref="QuorumUnavailableException">Nothing was done; the same write may be tried again.</exception>
    /// <exception cref="OutcomeUnknownException">The write may or may not have committed; read the state again.</exception>
    /// <exception cref="ArgumentException">The state is longer than <see cref="MaximumLength"/>; nothing was done.</exception>
    /// <exception cref="OrleansException">The state cannot be serialized and deserialized again; nothing was written.</exception>
    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var frame = NewFrame(stateName, grainId, grainState.State);
        DemandRoom(stateName, grainId, frame);
        DemandReadable<T>(stateName, grainId, frame);
        await WriteAsync(stateName, grainId, grainState, frame, cancellationToken);
        grainState.RecordExists = true;
    }

    /// <inheritdoc/>
    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ClearStateAsync(stateName, grainId, grainState, CancellationToken.None);

    /// <inheritdoc/>
    /// <remarks>Writes a tombstone with a new version, so that a writer with an older ETag is refused.</remarks>
    /// <exception cref="InconsistentStateException">Another writer has changed the state since it was read; nothing was cleared.</exception>
    /// <exception cref="QuorumUnavailableException">Nothing was cleared; the call may be retried.</exception>
    /// <exception cref="OutcomeUnknownException">The tombstone may or may not have committed; read the state again.</exception>
    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        // A state that was never written needs no tombstone.
        if (grainState.ETag is null && (await RegisterOf(stateName, grainId).ReadAsync(cancellationToken)).Version == 0)
        {
            Reset(grainState, etag: null);
            return;
        }

        await WriteAsync(stateName, grainId, grainState, new StateFrame(StateKind.Cleared), cancellationToken);
        Reset(grainState, grainState.ETag);
    }

    /// <summary>The register of one state.</summary>
    internal StateRegister RegisterOf(string stateName, GrainId grainId) => new(
        // As in all blob keys, the owner (here the grain id) is the second segment, which logs do not show.
        new RegisterName(new BlobKey($"{KeyPrefix}{KeyText.Of(grainId.ToString())}/{KeyText.Of(service)}/{KeyText.Of(name)}/{KeyText.Of(stateName)}")),
        documents);

    /// <summary>Turns a state into bytes.</summary>
    internal ReadOnlyMemory<byte> Serialize<T>(T? state) => serializer.Serialize(state).ToMemory();

    /// <summary>Serializes a state into the frame that its register stores.</summary>
    /// <exception cref="OrleansException">The serializer cannot write it.</exception>
    internal StateFrame NewFrame<T>(string stateName, GrainId grainId, T? state)
    {
        try
        {
            return new StateFrame(StateKind.State, Serialize(state));
        }
        catch (Exception exception)
        {
            // A serializer may throw any type of exception.
            throw new OrleansException(
                $"State {stateName} of {grainId.Type} was not stored: {Serializer} cannot serialize a {typeof(T)}: "
                + $"{exception.GetBaseException().Message}", exception);
        }
    }

    /// <summary>Verifies before a write that the state can be deserialized. Otherwise the grain would fail only at its next activation.</summary>
    /// <exception cref="OrleansException">The state cannot be deserialized.</exception>
    internal void DemandReadable<T>(string stateName, GrainId grainId, StateFrame frame)
    {
        if (frame.Kind != StateKind.State)
            return;
        try
        {
            serializer.Deserialize<T>(new BinaryData(frame.Body));
        }
        catch (Exception exception)
        {
            // A serializer may throw any type of exception.
            throw new OrleansException(
                $"State {stateName} of {grainId.Type} was not stored: {Serializer} can serialize a {typeof(T)}, but cannot deserialize it: "
                + $"{exception.GetBaseException().Message}", exception);
        }
    }

    /// <summary>Turns bytes into a state.</summary>
    /// <exception cref="OrleansException">The bytes cannot be deserialized as that type.</exception>
    internal T? Deserialize<T>(string stateName, GrainId grainId, ReadOnlyMemory<byte> body)
    {
        try
        {
            return serializer.Deserialize<T>(new BinaryData(body));
        }
        catch (Exception exception)
        {
            // A serializer may throw any type of exception.
            throw Unreadable(stateName, grainId, "regions", exception,
                $" The current serializer is {Serializer}. If the state was written with another one, configure that one again.");
        }
    }

    /// <summary>Creates an exception that names the unreadable state, and explains that it is left unchanged.</summary>
    internal static OrleansException Unreadable(string stateName, GrainId grainId, string place, Exception exception, string advice = "") => new(
        $"State {stateName} of {grainId.Type} cannot be read from the {place}, and is left unchanged: "
        + $"{exception.GetBaseException().Message}{advice}", exception);

    /// <summary>Whether a frame fits in a register.</summary>
    internal static bool HasRoom(StateFrame frame) => frame.Length <= RegisterRecord.MaximumPayloadLength;

    /// <summary>Throws unless a frame fits in a register.</summary>
    /// <exception cref="ArgumentException">It is too long.</exception>
    internal static void DemandRoom(string stateName, GrainId grainId, StateFrame frame)
    {
        if (!HasRoom(frame))
            throw new ArgumentException($"State {stateName} of {grainId.Type} has {frame.Body.Length} bytes; the limit is {MaximumLength}.", nameof(frame));
    }

    /// <summary>Fills a grain's state from a register whose frame <see cref="StateFrame.IsHere"/>, or that was never written.</summary>
    internal void Show<T>(string stateName, GrainId grainId, StoredState stored, IGrainState<T> grainState)
    {
        var tag = stored.Version == 0 ? null : TagOf(stored.Version);
        if (stored.Frame.Kind is StateKind.None or StateKind.Cleared)
        {
            Reset(grainState, tag);
            return;
        }

        grainState.State = Deserialize<T>(stateName, grainId, stored.Frame.Body)!;
        grainState.ETag = tag;
        grainState.RecordExists = true;
    }

    /// <summary>Resets a grain's state to its initial value, and marks it as not stored.</summary>
    internal void Reset<T>(IGrainState<T> grainState, string? etag)
    {
        grainState.State = activators.GetActivator<T>().Create();
        grainState.ETag = etag;
        grainState.RecordExists = false;
    }

    /// <summary>Creates the exception for a write with a stale ETag.</summary>
    internal static InconsistentStateException Inconsistent(RegisterName register, string? stored, string? current) =>
        new($"The state in register {register} is at version {stored ?? "none"}, but the writer has read {current ?? "none"}.", stored, current);

    private async Task WriteAsync<T>(
        string stateName, GrainId grainId, IGrainState<T> grainState, StateFrame frame, CancellationToken cancellationToken)
    {
        var register = RegisterOf(stateName, grainId);
        var version = VersionOf(grainState.ETag);
        var result = version is { } expected ? await register.TryWriteAsync(expected, frame, cancellationToken) : default;
        if (version is null || (version is > 0 and < StateRegister.FirstOfMoved && result.Version >= StateRegister.FirstOfMoved))
            result = await TryWriteMovedAsync(register, grainState.ETag, frame, cancellationToken);
        if (!result.IsDone)
            throw Inconsistent(register.Name, TagOf(result.Version), grainState.ETag);
        grainState.ETag = TagOf(result.Version);
    }

    /// <summary>Writes with an ETag of the former provider, if the state was migrated with that ETag and has not changed since.</summary>
    private static async Task<WriteResult> TryWriteMovedAsync(StateRegister register, string? tag, StateFrame frame, CancellationToken cancellationToken)
    {
        var stored = await register.ReadAsync(cancellationToken);
        if (stored.Frame.Kind == StateKind.Came && stored.Frame.FormerTag == tag)
            return await register.TryWriteAsync(stored.Version, frame, cancellationToken);
        throw new InconsistentStateException(
            $"The writer read the state of register {register.Name} with ETag {tag}, which belongs to another provider. "
            + $"To migrate from that provider, set {nameof(QuorumGrainStorageOptions.MoveFrom)} to its name.",
            stored.Version == 0 ? null : TagOf(stored.Version),
            tag);
    }

    private static string TagOf(long version) => version.ToString(CultureInfo.InvariantCulture);

    private static long? VersionOf(string? etag) => etag is null ? 0
        : long.TryParse(etag, NumberStyles.None, CultureInfo.InvariantCulture, out var version) && version > 0 ? version : null;
}
