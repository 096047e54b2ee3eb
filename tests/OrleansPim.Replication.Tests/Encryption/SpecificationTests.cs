using System.Buffers.Binary;
using System.Text.RegularExpressions;
using Google.Protobuf;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.TestKit.Programs;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Replication.Encryption;

/// <summary>Goal: the specification is the product's format. Method: the product reads the page's vector, and a script reads the product's bytes.</summary>
public sealed class SpecificationTests
{
    private const string Page = "docs/internals/encryption.md";

    [Fact]
    public void Product_decrypts_the_test_vector()
    {
        var key = new RecordKey(Field("integrity key"));
        var wrap = new KeyWrap(key.Id, ByteString.CopyFrom(Bytes("wrap")), new RegionPair("a", "b"));
        DataKey[] keys = [key.DeriveDataKey(new Guid(Bytes("deployment"))), wrap.TryOpen(DataKey.OfPair(Bytes("first secret"), Bytes("second secret")))!];

        Assert.Equal(key.Id, BlobEnvelope.KeyOf(Bytes("envelope")));
        Assert.All(keys, data => Assert.Equal("Hello, Ann"u8.ToArray(), BlobEnvelope.TryOpen(data, Field("name"), Bytes("envelope"))));
    }

    [Fact]
    public void No_nonce_repeats_under_a_salt_across_threads_and_processes()
    {
        DataKey[] processes = [EncryptedWorld.First.DeriveDataKey(Guid.Empty), EncryptedWorld.First.DeriveDataKey(Guid.Empty)];

        var saltsAndNonces = Enumerable.Range(0, 2_000).AsParallel().WithDegreeOfParallelism(4)
            .Select(number => Convert.ToHexString(BlobEnvelope.Of(processes[number % 2], "heads/ann", []), 17, DataKey.SaltLength + DataKey.NonceLength));

        Assert.Distinct(saltsAndNonces.ToList());
    }

    [Fact]
    public void Nonce_begins_with_a_timestamp_which_a_memory_snapshot_does_not_contain()
    {
        var before = TimeProvider.System.GetTimestamp();

        var envelope = BlobEnvelope.Of(EncryptedWorld.First.DeriveDataKey(Guid.Empty), "heads/ann", []);

        Assert.InRange(BinaryPrimitives.ReadInt64BigEndian(envelope.AsSpan(33)), before, TimeProvider.System.GetTimestamp());
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Script_decrypts_the_test_vector() => await AssertDecryptsAsync(Path.Combine(Repository.Root, Page), "Hello, Ann");

    [Fact, Trait("Category", "Slow")]
    public async Task Script_decrypts_what_the_product_has_stored()
    {
        var world = new EncryptedWorld();
        var markers = world.Stores.Take(2).Select(store => store.Peek(StoreMarker.Key)!.Value.Content.ToArray()).ToList();
        var wrap = world.StartIdle(new RecordSeals([])).Ring!.Wraps.Single(wrap => wrap.Pair == new RegionPair("r0", "r1"));
        var path = Path.GetTempFileName();
        await File.WriteAllLinesAsync(
            path,
            [
                $"integrity key: {EncryptedWorld.FirstText}", $"deployment: {Convert.ToHexString(markers[0][5..21])}", $"name: {EncryptedWorld.Photo.Value}",
                $"envelope: {Convert.ToHexString(world.Stores[2].Peek(EncryptedWorld.Photo)!.Value.Content.Span)}",
                $"first secret: {Convert.ToHexString(markers[0][^93..^61])}", $"second secret: {Convert.ToHexString(markers[1][^93..^61])}",
                $"wrap: {Convert.ToHexString(wrap.Envelope.Span)}",
            ],
            TestContext.Current.CancellationToken);

        await AssertDecryptsAsync(path, "the secret photo");
        File.Delete(path);
    }

    private static async Task AssertDecryptsAsync(string path, string text)
    {
        var script = Path.Combine(Repository.Root, "tests/encryption/decrypt.js");
        var (exitCode, output) = await ShortProgram.RunAsync("node", [script, path], TestContext.Current.CancellationToken);
        Assert.Equal((0, $"with the integrity key: {text}\nwith two regions: {text}"), (exitCode, output.Trim()));
    }

    private static string Field(string name) => Regex.Match(Repository.Read(Page), $@"^{name}: +(.+(?:\n +.+)*)", RegexOptions.Multiline).Groups[1].Value;

    private static byte[] Bytes(string name) => Convert.FromHexString(string.Concat(Field(name).Where(char.IsAsciiHexDigit)));
}
