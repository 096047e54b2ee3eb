using OrleansPim.Vault.Index;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Index;

/// <summary>Goal: many small packs are found without opening each, and a list never says anything that the packs do not. Method: a vault in a folder whose reads are counted.</summary>
public sealed class PackListsTests : IDisposable
{
    private const int Packs = PackLists.Length + 10;

    private readonly VaultSample _vault = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task The_ends_of_many_packs_are_read_from_one_file()
    {
        await FillAsync();
        await (await _vault.ReadIndexAsync()).ListAsync(_vault.Store, Stop);
        var store = new CountingVaultStore(_vault.Store);

        var index = await VaultIndex.ReadAsync(store, Stop);

        Assert.Equal((Packs, Packs), (index.Packs.Count, index.Subscribers["ann"].Tip.Sequence));
        Assert.InRange(store.Reads, 10, Packs / 2);
        await index.ListAsync(_vault.Store, Stop);
        Assert.Single(await _vault.Store.ListAsync("lists", Stop));
    }

    [Fact]
    public async Task Who_looks_for_one_person_reads_a_small_part_of_it()
    {
        await FillAsync();
        await (await _vault.ReadIndexAsync()).ListAsync(_vault.Store, Stop);
        var store = new CountingVaultStore(_vault.Store);

        var ann = await VaultIndex.ReadAsync(store, [], new HashSet<string> { "ann" }, Stop);
        var reads = store.Reads;
        var bob = await VaultIndex.ReadAsync(_vault.Store, [], new HashSet<string> { "bob" }, Stop);

        Assert.InRange(reads, 10, 15);
        Assert.Equal(Packs, ann.Subscribers["ann"].Pieces.Count);
        Assert.Empty(bob.Subscribers);
        Assert.Equal(ann.Packs.Select(pack => pack.Name), bob.Packs.Select(pack => pack.Name));
    }

    [Fact]
    public async Task What_a_list_says_of_a_pack_that_is_cut_off_or_gone_does_not_count()
    {
        await FillAsync();
        var whole = await _vault.ReadIndexAsync();
        await whole.ListAsync(_vault.Store, Stop);
        var cut = _vault.PathOf(whole.Packs[7]);
        await File.WriteAllBytesAsync(cut, (await File.ReadAllBytesAsync(cut, Stop))[..^9], Stop);
        File.Delete(_vault.PathOf(whole.Packs[100]));

        var index = await _vault.ReadIndexAsync();

        Assert.Equal([whole.Packs[7].Name.ToString()], index.Damaged.Select(damage => damage.Pack));
        Assert.Equal([whole.Packs[100].Name.ToString()], index.Missing);
        Assert.Equal(7, index.Subscribers["ann"].Tip.Sequence);
    }

    [Fact]
    public async Task A_list_that_is_damaged_costs_only_time()
    {
        await FillAsync();
        await (await _vault.ReadIndexAsync()).ListAsync(_vault.Store, Stop);
        var list = Path.Combine(_vault.Root, (await _vault.Store.ListAsync("lists", Stop))[0].Name);
        var bytes = await File.ReadAllBytesAsync(list, Stop);
        bytes[bytes.Length / 2] ^= 1;
        await File.WriteAllBytesAsync(list, bytes, Stop);

        Assert.Equal(Packs, (await _vault.ReadIndexAsync()).Subscribers["ann"].Tip.Sequence);
    }

    public void Dispose() => _vault.Dispose();

    private async Task FillAsync()
    {
        await _vault.CreateAsync();
        Pack? previous = null;
        foreach (var entry in VaultSample.NewEntries("ann", Packs))
            previous = await _vault.WriteAsync(previous, ("ann", [entry]));
    }

    private sealed class CountingVaultStore(IVaultStore store) : IVaultStore
    {
        public int Reads { get; private set; }

        public string Place => store.Place;

        public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) => store.ListAsync(folder, cancellationToken);

        public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken)
        {
            Reads++;
            return store.ReadAsync(name, offset, length, cancellationToken);
        }

        public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) =>
            store.TryCreateAsync(name, content, cancellationToken);
    }
}
