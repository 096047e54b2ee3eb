using System.Globalization;
using OrleansPim.Silo.Runtime;
using OrleansPim.Vault.Sorted;

namespace OrleansPim.Silo.Vault;

/// <summary>One process's share of a full restore.</summary>
/// <param name="Index">From 0.</param>
/// <param name="Count">The number of shards.</param>
internal readonly record struct RestoreShard(int Index, int Count)
{
    private const int MaximumCount = 256;

    /// <summary>Its subscribers.</summary>
    public IdRange Range => IdRange.Shard(Index, Count);

    /// <summary>Reads the setting; an empty one means all subscribers.</summary>
    /// <exception cref="StartRefusedException">It is invalid.</exception>
    public static RestoreShard Parse(string text) =>
        text.Length == 0 ? new RestoreShard(0, 1)
        : text.Split('/', StringSplitOptions.TrimEntries) is [var first, var second]
            && int.TryParse(first, NumberStyles.None, CultureInfo.InvariantCulture, out var index)
            && int.TryParse(second, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && index < count && count <= MaximumCount
            ? new RestoreShard(index, count)
        : throw new StartRefusedException(
            NodeExitCode.WrongSetting,
            $"The shard (--shard, Pim:Restore:Shard) is '{text}', but must be INDEX/COUNT with at most {MaximumCount} shards. "
            + "The index counts from 0: eight processes use 0/8 to 7/8. Nothing was changed.");

    /// <summary>Names some shards of the same restore.</summary>
    public string Name(IEnumerable<int> indexes)
    {
        var count = Count;
        return string.Join(", ", indexes.Select(index => new RestoreShard(index, count)));
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Index}/{Count}");
}
