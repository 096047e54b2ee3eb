using System.Globalization;
using OrleansPim.Silo.Settings;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Secrets;

namespace OrleansPim.Silo.Vault;

/// <summary>What a person reads while everybody comes back from the vault.</summary>
internal sealed class RestoreAllReport(TextWriter console)
{
    /// <summary>Why regions that hold something are refused.</summary>
    public const string Inhabited = "The regions hold a deployment, and a restore of everybody writes into no region that holds something. Nothing was changed in them. "
        + "One person comes back into a running service with `pim vault restore ID`. Only if nobody needs what the regions hold: delete them, and run this again.";

    private const int MaximumNamed = 20;

    /// <summary>Names those whose keys the vault has lost.</summary>
    public async Task TellLostKeysAsync(IEnumerable<DamagedPackException> losses)
    {
        foreach (var lost in losses)
        {
            var named = $"{string.Join(", ", lost.Subscribers.Take(MaximumNamed))}{(lost.Subscribers.Count > MaximumNamed ? ", ..." : "")}";
            await console.WriteLineAsync($"{lost.Message} What it holds of them cannot come back: {named}");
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
            await console.WriteLineAsync("The vault has no keys of the service. Give the gateways of a cluster those that they had: with others, phones synchronise anew, and keep what they have.");
    }

    /// <summary>Counts those whose fork was accepted, if there are any.</summary>
    public async Task TellForksAsync(VaultIndex index)
    {
        if (index.Subscribers.Values.Count(history => history.Acceptance is not null) is > 0 and var accepted)
            await console.WriteLineAsync($"{Count(accepted)} subscribers come back with a history that an operator accepted although it contradicted the vault; pim vault forks names them.");
    }

    /// <summary>Says how far it is.</summary>
    public Task TellProgressAsync(int done, int total, TimeSpan elapsed) =>
        console.WriteLineAsync($"{Count(done)} of {Count(total)} subscribers are back, {Count((int)(done / elapsed.TotalSeconds))} a second.");

    /// <summary>Says that it has ended, and what became of shares, links, operators and their orders.</summary>
    public async Task TellEndAsync(int done, IReadOnlyList<string> details)
    {
        await console.WriteLineAsync($"{Count(done)} {(done == 1 ? "subscriber is" : "subscribers are")} back. Start the node as ever: phones go on with the passwords that they have.");
        foreach (var line in details)
            await console.WriteLineAsync(line);
    }

    /// <summary>Why nobody would come back.</summary>
    public static string DescribeEmpty(VaultIndex index) => UnsealedFiles.Describe([.. index.Unsealed.Select(pack => $"{PackName.Folder}/{pack}")])
        ?? (index.Subscribers.Count == 0 ? "Nobody was ever in it: name another one, or start the node as a new one, without a restore."
            : "All accounts in it have ended, as its packs say. If that is not true, somebody has added the newest of them: move those away that the vault's own process did not write, and run this again.");

    /// <summary>All that did not come back; empty if everything did.</summary>
    public static string DescribeLacks(VaultIndex index, IReadOnlyList<string> lacks, NodeOptions node)
    {
        var lines = index.Damaged.Select(damage => damage.Message)
            .Concat(index.Missing.Select(name => $"Pack {name} is missing."))
            .Concat(index.Newer.Take(MaximumNamed).Select(name => $"Pack {name} has no seal and was left out, and claims to have newer changes than those that are back."))
            .Concat(lacks.Take(MaximumNamed));
        if (lacks.Count > MaximumNamed)
            lines = lines.Append($"{Count(lacks.Count)} subscribers lack something; {NodeFiles.Incomplete(node)} names them all.");
        return string.Join(Environment.NewLine, lines);
    }

    private static string Count(int number) => number.ToString("N0", CultureInfo.InvariantCulture);
}
