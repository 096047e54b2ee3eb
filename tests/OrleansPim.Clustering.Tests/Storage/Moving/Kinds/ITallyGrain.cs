namespace OrleansPim.Tests.Clustering.Storage.Moving.Kinds;

/// <summary>A grain that keeps a number in a storage without <c>[PersistentState]</c> and without <see cref="Grain{TGrainState}"/>.</summary>
[Alias("OrleansPim.Tests.ITallyGrain")]
public interface ITallyGrain : IGrainWithStringKey
{
    /// <summary>Makes the number one more, and stores it.</summary>
    [Alias("Add")]
    Task<int> AddAsync();
}
