namespace OrleansPim.Grains.State.Format;

/// <summary>A collection's own fields.</summary>
internal sealed partial class StoredCollection
{
    /// <summary>A copy with another sequence. It shares the properties, which in the root photo folder may be thousands of albums.</summary>
    public StoredCollection At(long sequence)
    {
        var copy = (StoredCollection)MemberwiseClone();
        copy.Sequence = sequence;
        return copy;
    }
}
