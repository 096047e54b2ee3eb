using System.Globalization;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Files;
using OrleansPim.Vault.Restoring;

namespace OrleansPim.Silo.Vault;

/// <summary>The shares that a full restore paused, the links that it ended and the accounts that it locked out.</summary>
/// <remarks>Kept as a file of tab-separated lines in the data folder, so that a resumed restore reports its earlier runs too. Thread-safe.</remarks>
internal sealed class AccessReport(NodeOptions node)
{
    private const int MaximumNamed = 20;

    private readonly string _path = NodeFiles.RestoredAccess(node);
    private readonly LineFile _file = new(NodeFiles.RestoredAccess(node));

    /// <summary>Deletes the files of an earlier restore.</summary>
    public void Clear()
    {
        File.Delete(_path);
        File.Delete(NodeFiles.LockedOut(node));
    }

    /// <summary>Records the effects on one subscriber's access, in memory until <see cref="Save"/>.</summary>
    public void Add(IReadOnlyList<AccessEffect> effects)
    {
        foreach (var effect in effects)
            _file.Queue($"{effect.Kind}\t{effect.Subscriber}\t{effect.Detail}");
    }

    /// <summary>Writes what was added so far to the disk.</summary>
    public void Save() => _file.Save();

    /// <summary>Sorts the file, writes the list of locked-out accounts, and returns the summary for the console.</summary>
    public IReadOnlyList<string> Finish()
    {
        Save();
        string[] lines = [.. _file.Read().Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)];
        var subscribers = lines.Select(line => line.Split('\t')).Where(cells => cells.Length == 3).ToLookup(cells => cells[0], cells => cells[1]);
        List<string> summary =
        [
            Describe(AccessEffectKind.PausedShare, "Shares paused", "Each returns 503 until its owner confirms it in the web portal."),
            Describe(AccessEffectKind.EndedSecretLink, "Secret calendar URLs revoked", "Their owners must create new ones."),
            Describe(AccessEffectKind.EndedOneTimeLink, "One-time links revoked", "They return 410."),
            Describe(
                AccessEffectKind.LockedOut, "Accounts locked out", "They have no device. Once the node is running, create new links: "
                    + "pim subscriber reissue-links "
                + $"--from {RestoreAllCommandLine.Quote(NodeFiles.LockedOut(node))} --links links.csv --pages-url URL"),
            "Devices signed out and recovery codes used since the last backup are valid again. The web portal notifies each subscriber of this.",
        ];
        if (subscribers.Contains(nameof(AccessEffectKind.LockedOut)))
            new LineFile(NodeFiles.LockedOut(node)).Replace(subscribers[nameof(AccessEffectKind.LockedOut)]);
        if (lines.Length == 0)
            return summary;
        _file.Replace(lines);
        return [.. summary, $"{_path} lists each of these shares, links and accounts."];

        string Describe(AccessEffectKind kind, string title, string consequence)
        {
            var (count, owners) = (subscribers[$"{kind}"].Count(), subscribers[$"{kind}"].Distinct().Take(MaximumNamed + 1).ToList());
            var named = string.Join(", ", owners.Select((owner, index) => index < MaximumNamed ? owner : "..."));
            return count == 0 ? $"{title}: 0." : string.Create(CultureInfo.InvariantCulture, $"{title}: {count:N0} ({named}). {consequence}");
        }
    }
}
