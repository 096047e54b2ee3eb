using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Packs;

/// <summary>Goal: a pack gives back the exact bytes or says that it is damaged. Method: write packs into a folder, and damage them.</summary>
public sealed class PackTests : IDisposable
{
    private readonly VaultSample _vault = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task What_was_written_comes_back_byte_for_byte()
    {
        var entries = VaultSample.NewEntries("ann", 3);
        var photo = new byte[100_000];
        new Random(1).NextBytes(photo);
        var writer = new PackWriter(_vault.Store, VaultSample.Deployment, previous: null);
        writer.Add(new LedgerId("ann"), PieceKind.Entries, entries);
        writer.Add(new LedgerId("ann"), photo);

        var written = await writer.WriteAsync(VaultSample.Noon, Stop);

        var reader = new PackReader(_vault.Store);
        var pack = await reader.OpenAsync(Assert.Single(await _vault.Store.ListAsync(PackName.Folder, Stop)), VaultSeals.None, Stop);
        Assert.Equal(written.Name, pack.Name);
        Assert.Equal([PieceKind.Entries, PieceKind.Content], pack.Footer.Pieces.Select(piece => piece.Kind));
        var run = pack.Footer.Pieces[0];
        Assert.Equal((1, 3, entries[2].Hash, Entry.Origin(new LedgerId("ann"))), (run.First, run.Last, run.LastHash!.Value, run.PreviousHash!.Value));
        Assert.Equal(entries.Select(entry => entry.Bytes), SegmentRecord.Parser.ParseFrom(await reader.ReadAsync(pack, run, Stop)).Entries);
        Assert.Equal(photo, await reader.ReadAsync(pack, pack.Footer.Pieces[1], Stop));
        await reader.VerifyAsync(pack, Stop);
    }

    [Fact]
    public async Task What_is_written_in_the_place_of_a_rotten_pack_within_the_same_moment_gets_a_name_of_its_own()
    {
        var rotten = await _vault.WriteAsync(null, ("ann", VaultSample.NewEntries("ann", 2)));
        var bytes = await File.ReadAllBytesAsync(_vault.PathOf(rotten), Stop);
        bytes[PackReader.Magic.Length] ^= 1;
        await File.WriteAllBytesAsync(_vault.PathOf(rotten), bytes, Stop);

        var anew = await _vault.WriteAsync(null, ("ann", VaultSample.NewEntries("ann", 2)));

        await new PackReader(_vault.Store).VerifyAsync(anew, Stop);
        Assert.Equal(bytes, await File.ReadAllBytesAsync(_vault.PathOf(rotten), Stop));
    }

    [Fact]
    public async Task A_pack_with_a_long_list_of_pieces_is_read_whole()
    {
        var names = Enumerable.Range(0, 500).Select(number => $"subscriber-{number}").ToArray();
        var written = await _vault.WriteAsync(null, [.. names.Select(name => (name, VaultSample.NewEntries(name, 1).AsEnumerable()))]);

        var pack = await OpenAsync(written);

        Assert.Equal(names, pack.Footer.Pieces.Select(piece => piece.Subscriber));
    }

    /// <summary>Each byte of the end, one after the other, and each length that a broken copy may have.</summary>
    [Fact]
    public async Task A_pack_whose_end_is_rotten_or_cut_off_is_never_believed()
    {
        var written = await _vault.WriteAsync(null, ("ann", VaultSample.NewEntries("ann", 2)));
        var good = await File.ReadAllBytesAsync(_vault.PathOf(written), Stop);
        var footer = (int)(written.Footer.Pieces[^1].Offset + written.Footer.Pieces[^1].Length);

        for (var at = footer; at < good.Length; at++)
        {
            var rotten = good.ToArray();
            rotten[at] ^= 0x01;
            await File.WriteAllBytesAsync(_vault.PathOf(written), rotten, Stop);
            await Assert.ThrowsAsync<DamagedPackException>(() => OpenAsync(written));
            await File.WriteAllBytesAsync(_vault.PathOf(written), good[..at], Stop);
            await Assert.ThrowsAsync<DamagedPackException>(() => OpenAsync(written));
        }
    }

    [Fact]
    public async Task A_rotten_piece_names_its_pack_and_all_who_are_in_it()
    {
        var written = await _vault.WriteAsync(null, ("ann", VaultSample.NewEntries("ann", 2)), ("ben", VaultSample.NewEntries("ben", 2)));
        var bytes = await File.ReadAllBytesAsync(_vault.PathOf(written), Stop);
        bytes[PackReader.Magic.Length + 5] ^= 0x01;
        await File.WriteAllBytesAsync(_vault.PathOf(written), bytes, Stop);

        var pack = await OpenAsync(written);
        var reader = new PackReader(_vault.Store);

        var damage = await Assert.ThrowsAsync<DamagedPackException>(() => reader.ReadAsync(pack, pack.Footer.Pieces[0], Stop));
        Assert.Equal(written.Name.ToString(), damage.Pack);
        Assert.Equal(["ann", "ben"], damage.Subscribers);
        await reader.ReadAsync(pack, pack.Footer.Pieces[1], Stop);
        await Assert.ThrowsAsync<DamagedPackException>(() => reader.VerifyAsync(pack, Stop));
    }

    [Fact]
    public async Task Names_stay_in_the_order_of_writing_when_the_clock_goes_back()
    {
        var first = await _vault.WriteAsync(null, ("ann", VaultSample.NewEntries("ann", 1)));
        var writer = new PackWriter(_vault.Store, VaultSample.Deployment, first);
        writer.Add(new LedgerId("ben"), PieceKind.Entries, VaultSample.NewEntries("ben", 1));

        var second = await writer.WriteAsync(VaultSample.Noon.AddYears(-1), Stop);

        Assert.True(string.CompareOrdinal(first.Name.ToString(), second.Name.ToString()) < 0);
        Assert.Equal(first.Name.ToString(), second.Footer.Previous);
    }

    public void Dispose() => _vault.Dispose();

    private Task<Pack> OpenAsync(Pack written) =>
        new PackReader(_vault.Store).OpenAsync(new VaultFile(written.Name.Path, new FileInfo(_vault.PathOf(written)).Length), VaultSeals.None, Stop);
}
