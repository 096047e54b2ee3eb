using System.Security.Cryptography;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Cloud;
using OrleansPim.Stores.S3;
using static OrleansPim.Cli.Checking.CheckSteps;

namespace OrleansPim.Cli.Checking;

/// <summary>Tests an empty bucket or container against the contract of a region store, and removes what it wrote.</summary>
/// <param name="store">The store.</param>
/// <param name="steps">Runs and records the steps.</param>
internal sealed class StoreCheck(ICloudRegionStore store, CheckSteps steps)
{
    /// <summary>The default of <see cref="Versions"/>: above the lowest limit on versions per object that a provider documents.</summary>
    public const int DefaultVersions = 1_100;

    /// <summary>How often one blob is overwritten in a row to find a limit on its write rate.</summary>
    private const int Burst = 20;

    private const string Prefix = "check/";

    private static readonly RaceSize Race = new(Writers: 8, Rounds: 3);
    private static readonly byte[] One = [1];
    private static readonly byte[] Two = [2];

    /// <summary>How many versions of one blob are written to a bucket with versioning.</summary>
    public int Versions { get; init; } = DefaultVersions;

    /// <summary>Runs all steps. If the location is not empty or not accessible, it writes nothing.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!await steps.RunAsync("empty", EmptyAsync, cancellationToken).ConfigureAwait(false))
            return;
        (string Name, Func<CancellationToken, Task> Run)[] contract =
        [
            ("create", CreateAsync), ("replace", ReplaceAsync), ("race", RaceAsync), ("sizes", SizesAsync), ("names", NamesAsync),
            ("longest name", LongestNameAsync), ("list", ListAsync), ("delete", DeleteAsync), ("write rate", WriteRateAsync),
        ];
        try
        {
            if (await steps.RunAsync("probe", store.ProbeAsync, cancellationToken).ConfigureAwait(false))
            {
                foreach (var (name, run) in contract)
                    await steps.RunAsync(name, run, cancellationToken).ConfigureAwait(false);
                if (store is S3RegionStore { HasVersioning: true })
                    await steps.RunAsync("versions", VersionsAsync, cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            // Also after Ctrl+C.
            await steps.RunAsync("clean up", token => store.RemoveScratchAsync(Prefix, token), CancellationToken.None).ConfigureAwait(false);
        }
    }

    private static BlobKey Key(string name) => new(Prefix + name);

    private async Task EmptyAsync(CancellationToken cancellationToken) =>
        Expect(await store.IsEmptyAsync(cancellationToken).ConfigureAwait(false), NotEmpty);

    private async Task CreateAsync(CancellationToken cancellationToken)
    {
        var key = Key("create");
        Expect(await store.ReadAsync(key, cancellationToken).ConfigureAwait(false) is null, "A blob that was never written was found.");
        var version = await WriteAsync(key, One, null, cancellationToken).ConfigureAwait(false);
        await ExpectLostAsync(key, null, "A write that may only create a blob replaced it.", cancellationToken).ConfigureAwait(false);
        await ExpectBlobAsync(key, One, version, cancellationToken).ConfigureAwait(false);
    }

    private async Task ReplaceAsync(CancellationToken cancellationToken)
    {
        var key = Key("replace");
        var first = await WriteAsync(key, One, null, cancellationToken).ConfigureAwait(false);
        var second = await WriteAsync(key, One, first, cancellationToken).ConfigureAwait(false);
        Expect(first != second, "The same content got the same version again.");
        await ExpectLostAsync(key, first, "A write with an outdated version was accepted.", cancellationToken).ConfigureAwait(false);
        await ExpectLostAsync(Key("absent"), second, "A write that expects a version created a blob.", cancellationToken).ConfigureAwait(false);
        await ExpectBlobAsync(key, One, second, cancellationToken).ConfigureAwait(false);
    }

    private async Task RaceAsync(CancellationToken cancellationToken)
    {
        var key = Key("race");
        var (racers, rounds) = store is S3RegionStore bucket ? bucket.Adapt(Race) : Race;
        BlobVersion? version = null;
        for (var race = 0; race < rounds; race++)
        {
            var results = await Task.WhenAll(Enumerable.Range(0, racers)
                .Select(racer => store.TryWriteAsync(key, new[] { (byte)racer }, version, cancellationToken).AsTask())).ConfigureAwait(false);
            var winners = Enumerable.Range(0, racers).Where(racer => results[racer] is not null).ToList();
            Expect(winners.Count == 1, $"{winners.Count} of {racers} concurrent writes with the same condition were accepted.");
            version = results[winners[0]];
            await ExpectBlobAsync(key, [(byte)winners[0]], version!.Value, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task SizesAsync(CancellationToken cancellationToken)
    {
        foreach (var length in (int[])[0, 65_536, IRegionStore.MaximumContentLength])
            await RoundTripAsync(Key($"sizes/{length}"), RandomNumberGenerator.GetBytes(length), cancellationToken).ConfigureAwait(false);
    }

    private async Task NamesAsync(CancellationToken cancellationToken)
    {
        var characters = string.Concat(Enumerable.Range('!', '~' - '!' + 1).Select(code => (char)code).Where(character => character != '\\'));
        var keys = new[] { characters, "dot.", "./x", "x/../y", "%2E", "a+b%20c" }.Select(name => Key($"names/{name}")).Order().ToList();
        foreach (var key in keys)
            await RoundTripAsync(key, One, cancellationToken).ConfigureAwait(false);
        var listed = await ListAllAsync(Prefix + "names/", keys.Count, cancellationToken).ConfigureAwait(false);
        Expect(listed.Select(line => line.Key).SequenceEqual(keys), "A listing changed or omitted a name with special characters.");
    }

    private Task<BlobVersion> LongestNameAsync(CancellationToken cancellationToken) =>
        RoundTripAsync(Key(new string('k', BlobKey.MaximumLength - Prefix.Length)), One, cancellationToken);

    private async Task ListAsync(CancellationToken cancellationToken)
    {
        var written = new List<BlobInfo>();
        foreach (var key in ((string[])["b", "ab", "a0", "a/b/c", "a/b", "a-b", "a!", "a", "Z/z"]).Select(name => Key($"list/{name}")))
            written.Insert(0, new BlobInfo(key, await WriteAsync(key, One, null, cancellationToken).ConfigureAwait(false), One.Length));
        foreach (var pageSize in (int[])[1, 2, IRegionStore.MaximumPageSize])
        {
            var listed = await ListAllAsync(Prefix + "list/", pageSize, cancellationToken).ConfigureAwait(false);
            Expect(listed.SequenceEqual(written), $"A listing in pages of {pageSize} did not return each blob once, in order, with its version and length.");
        }
    }

    private async Task DeleteAsync(CancellationToken cancellationToken)
    {
        var key = Key("delete");
        var first = await WriteAsync(key, One, null, cancellationToken).ConfigureAwait(false);
        Expect(await store.TryDeleteAsync(key, first, cancellationToken).ConfigureAwait(false), "A deletion with the current version was refused.");
        Expect(await store.ReadAsync(key, cancellationToken).ConfigureAwait(false) is null, "A deleted blob was still found.");
        await ExpectLostAsync(key, first, "A late write brought a deleted blob back.", cancellationToken).ConfigureAwait(false);
        var second = await WriteAsync(key, One, null, cancellationToken).ConfigureAwait(false);
        Expect(!await store.TryDeleteAsync(key, first, cancellationToken).ConfigureAwait(false), "A late deletion removed a blob that was created again.");
        await ExpectBlobAsync(key, One, second, cancellationToken).ConfigureAwait(false);
    }

    // In production, a ledger's head blob is overwritten several times within a second, so the store must allow that.
    private Task WriteRateAsync(CancellationToken cancellationToken) => OverwriteAsync(Key("rate"), Burst, cancellationToken);

    private Task VersionsAsync(CancellationToken cancellationToken) => OverwriteAsync(Key("versions"), Versions, cancellationToken);

    private async Task OverwriteAsync(BlobKey key, int count, CancellationToken cancellationToken)
    {
        BlobVersion? version = null;
        for (var write = 1; write <= count; write++)
        {
            try
            {
                version = await WriteAsync(key, One, version, cancellationToken).ConfigureAwait(false);
            }
            catch (RegionUnavailableException failure)
            {
                throw new CliException(ExitCode.Failed, $"Write {write} of {count} in a row to one blob failed. {failure.Message}");
            }
        }
    }

    private async Task<BlobVersion> RoundTripAsync(BlobKey key, byte[] content, CancellationToken cancellationToken)
    {
        var version = await WriteAsync(key, content, null, cancellationToken).ConfigureAwait(false);
        await ExpectBlobAsync(key, content, version, cancellationToken).ConfigureAwait(false);
        return version;
    }

    private async Task<BlobVersion> WriteAsync(BlobKey key, byte[] content, BlobVersion? expected, CancellationToken cancellationToken) =>
        await store.TryWriteAsync(key, content, expected, cancellationToken).ConfigureAwait(false)
        ?? throw new CliException(ExitCode.Failed, "A write with the correct condition was refused.");

    private async Task ExpectLostAsync(BlobKey key, BlobVersion? expected, string otherwise, CancellationToken cancellationToken) =>
        Expect(await store.TryWriteAsync(key, Two, expected, cancellationToken).ConfigureAwait(false) is null, otherwise);

    private async Task ExpectBlobAsync(BlobKey key, byte[] content, BlobVersion version, CancellationToken cancellationToken) => Expect(
        await store.ReadAsync(key, cancellationToken).ConfigureAwait(false) is { } blob && blob.Version == version && blob.Content.Span.SequenceEqual(content),
        "A read did not return the content and the version of the last accepted write.");

    private ValueTask<List<BlobInfo>> ListAllAsync(string prefix, int pageSize, CancellationToken cancellationToken) =>
        store.ListAllAsync(prefix, pageSize, cancellationToken).ToListAsync(cancellationToken);
}
