namespace OrleansPim.Replication;

/// <summary>Provides unique ids. It is injected so that a simulation can replay them.</summary>
/// <remarks>Implementations are thread-safe.</remarks>
public interface IIdSource
{
    /// <summary>Returns 128 random bits that no other call in any process returns.</summary>
    Guid NextId();
}
