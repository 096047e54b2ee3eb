using OrleansPim.Contracts.Photos;

namespace OrleansPim.Grains.State;

/// <summary>Finds a file of the photo folders by its <see cref="FileNumber"/>. Not thread-safe.</summary>
/// <remarks>
/// The first lookup numbers all files, and each later one those that have arrived since. The place of a removed file stays in the index, until the index
/// has twice as many places as the account has items. It refers to no state, so it keeps none in memory.
/// </remarks>
internal sealed class NumberedFiles(SubscriberId owner)
{
    // A slot of a dictionary that is half full, and a name without its characters.
    private const int BytesPerFile = 96;

    private Dictionary<long, (string Folder, string Name)> _places = [];
    private Guid _epoch;
    private long _sequence = -1;

    /// <summary>Bytes of heap.</summary>
    public long EstimatedMemory { get; private set; }

    /// <returns><see langword="null"/> if no file has the number.</returns>
    public (CollectionId Folder, ItemName Name)? Find(SubscriberState state, long number)
    {
        CatchUp(state);
        if (!_places.TryGetValue(number, out var place))
            return null;
        var folder = CollectionId.Photos with { Name = place.Folder };
        return state.FindCollection(folder)?.Items.Find(place.Name) is null ? null : (folder, new ItemName(place.Name));
    }

    private void CatchUp(SubscriberState state)
    {
        var isLaterState = state.Epoch == _epoch && state.Sequence >= _sequence;
        if (!isLaterState || _places.Count > 2L * state.ItemCount)
        {
            _places = [];
            _sequence = -1;
            EstimatedMemory = 0;
        }

        foreach (var folder in state.Collections.ChangedSince(_sequence))
        {
            if (folder.Id.Kind == CollectionKind.Photos && folder.Id != CollectionId.ImportLog)
                Add(folder.Id, folder.NamesSince(_sequence));
        }

        _epoch = state.Epoch;
        _sequence = state.Sequence;
    }

    private void Add(CollectionId folder, IEnumerable<string> names)
    {
        foreach (var name in names)
        {
            if (_places.TryAdd(FileNumber.Of(owner, folder, name), (folder.Name, name)))
                EstimatedMemory += BytesPerFile + (sizeof(char) * name.Length);
        }
    }
}
