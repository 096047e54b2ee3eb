using System.Globalization;
using OrleansPim.Silo.Settings;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Secrets;

namespace OrleansPim.Silo.Vault;

/// <summary>What a person reads while everybody comes back from the vault.</summary>
internal sealed class RestoreAllReport(TextWriter console)
{
    private const int MaximumNamed = 20;

    /// <summary>Names those whose keys the vault has lost.</summary>
    public async Task TellLostKeysAsync(IEnumerable<DamagedPackException> losses)
    {
        foreach (var lost in losses)
        {
            var named = $"{string.Join(", ", lost.Subscribers.Take(MaximumNamed))}{(lost.Subscribers.Count > MaximumNamed ? ", ..." : "")}";
            await console.WriteLineAsync($"{lost.Message} Its data cannot be restored for these subscribers: {named}");
        }
    }

    /// <summary>Names files that do not count, if there are any.</summary>
    public async Task TellUnsealedAsync(IReadOnlyList<string> files)
    {
        if (UnsealedFiles.Describe(files) is { } unsealed)
            await console.WriteLineAsync(unsealed);
    }

    /// <summary>Says what it means if the keys of the service do not come back.</summary>
    public async Task TellSecretsAsync(ServiceSecrets? secrets)
    {
        if (secrets?.Files.Keys.Any(name => name != OperatorCopy.FileName) != true)
            await console.WriteLineAsync("The vault has no service keys. Give a cluster's gateways their previous keys. "
                + "With different keys, phones resynchronize and keep their data.");
    }

    /// <summary>Counts those whose fork was accepted, if there are any.</summary>
    public async Task TellForksAsync(VaultIndex index)
    {
        if (index.Subscribers.Values.Count(history => history.Acceptance is not null) is > 0 and var accepted)
            await console.WriteLineAsync("Subscribers restored with a history that an operator accepted although it contradicted the vault: "
                + $"{Count(accepted)}. pim vault forks lists them.");
    }

    /// <summary>Says how far it is.</summary>
    public Task TellProgressAsync(int done, int total, TimeSpan elapsed) =>
        console.WriteLineAsync($"{Count(done)} of {Count(total)} subscribers restored, {Count((int)(done / elapsed.TotalSeconds))} per second.");

    /// <summary>Says that it has ended, and what became of shares, links, operators and their orders.</summary>
    public async Task TellEndAsync(int done, IReadOnlyList<string> details)
    {
        await console.WriteLineAsync($"{Count(done)} {(done == 1 ? "subscriber" : "subscribers")} restored. Start the node as usual. "
            + "Devices keep their existing passwords.");
        foreach (var line in details)
            await console.WriteLineAsync(line);
    }

    /// <summary>Why nobody would come back.</summary>
    public static string DescribeEmpty(VaultIndex index) => UnsealedFiles.Describe([.. index.Unsealed.Select(pack => $"{PackName.Folder}/{pack}")])
        ?? (index.Subscribers.Count == 0 ? "It has never contained a subscriber. Specify another vault, or start a new node without a restore."
            : "According to its packs, all accounts were deleted. If that is wrong, the newest packs were added by another writer: "
                + "move away the packs that the vault process did not write, and run this command again.");

    /// <summary>All that did not come back; empty if everything did.</summary>
    public static string DescribeLacks(VaultIndex index, IReadOnlyList<string> lacks, NodeOptions node)
    {
        var lines = index.Damaged.Select(damage => damage.Message)
            .Concat(index.Missing.Select(name => $"Pack {name} is missing."))
            .Concat(index.Newer.Take(MaximumNamed).Select(name => $"Pack {name} was skipped because it is not authenticated (no seal). "
                + "It claims to have newer changes than those restored."))
            .Concat(lacks.Take(MaximumNamed));
        if (lacks.Count > MaximumNamed)
            lines = lines.Append($"{Count(lacks.Count)} subscribers were not fully restored; {NodeFiles.Incomplete(node)} lists them all.");
        return string.Join(Environment.NewLine, lines);
    }

    private static string Count(int number) => number.ToString("N0", CultureInfo.InvariantCulture);
}
