using System.Runtime.InteropServices;
using System.Text;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Silo.Subscribers.Search;

/// <summary>One subscriber's entry in the search index. Immutable.</summary>
/// <remarks>
/// One array, since there may be millions: the number of stamps with a flag, the stamps, the email address's key, and as lines of UTF-8 the id, the folded
/// words and the phone number's digits.
/// </remarks>
internal readonly struct IndexEntry
{
    /// <summary>The stamp of a region that did not answer.</summary>
    public const int NoStamp = 0;

    /// <summary>The <see cref="EmailKey"/> of a subscriber without an address.</summary>
    public const int NoEmail = 0;

    /// <summary>The bits of an <see cref="EmailKey"/> that rank the subscribers of one address: 1 confirmed, 2 provisioned, 3 only typed.</summary>
    public const int RankBits = 3;

    /// <summary>The array's header, and the references to it: in the index, in a running round, and with a key in two <see cref="EmailTable"/>s.</summary>
    private const int Overhead = 24 + 8 + 8 + (2 * 12);

    private const int SuspendedFlag = 128;

    private readonly byte[] _bytes;

    private IndexEntry(ReadOnlySpan<int> stamps, int emailKey, ReadOnlySpan<byte> lines, bool isSuspended = false)
    {
        // A collection expression would allocate four times as much.
        _bytes = new byte[1 + ((stamps.Length + 1) * sizeof(int)) + lines.Length];
        _bytes[0] = (byte)(stamps.Length | (isSuspended ? SuspendedFlag : 0));
        MemoryMarshal.AsBytes(stamps).CopyTo(_bytes.AsSpan(1));
        MemoryMarshal.Write(_bytes.AsSpan(1 + (stamps.Length * sizeof(int))), in emailKey);
        lines.CopyTo(_bytes.AsSpan(^lines.Length));
    }

    /// <summary>The subscriber's id.</summary>
    public string Id => Encoding.ASCII.GetString(IsNobody ? Text : Text[..Text.IndexOf((byte)'\n')]);

    /// <summary>Whether the subscriber does not exist, as after an interrupted creation.</summary>
    public bool IsNobody => !Text.Contains((byte)'\n');

    /// <summary>The searchable text.</summary>
    public ReadOnlySpan<byte> Text => _bytes.AsSpan(1 + ((StampCount + 1) * sizeof(int)));

    /// <summary>The <see cref="HashOf"/> the email address, plus its <see cref="RankBits"/>.</summary>
    public int EmailKey => MemoryMarshal.Read<int>(_bytes.AsSpan(1 + (StampCount * sizeof(int))));

    /// <summary>The digits of the phone number.</summary>
    public ReadOnlySpan<byte> Digits => Text[(Text.LastIndexOf((byte)'\n') + 1)..];

    /// <summary>An upper bound on the entry's memory, in bytes.</summary>
    public int Memory => Overhead + ((_bytes.Length + 7) & ~7);

    /// <summary>Whether the existence record says that the account is suspended.</summary>
    public bool IsSuspended => (_bytes[0] & SuspendedFlag) != 0;

    private int StampCount => _bytes[0] & ~SuspendedFlag;

    /// <summary>Creates an entry without stamps.</summary>
    /// <param name="id">The subscriber's id.</param>
    /// <param name="profile">The profile; <see langword="null"/> if the subscriber does not exist.</param>
    /// <param name="isEmailConfirmed"><see langword="null"/> if an operator or an older version set the address.</param>
    /// <param name="isSuspended">Whether the account is suspended.</param>
    public static IndexEntry Of(string id, SubscriberProfile? profile, bool? isEmailConfirmed = null, bool isSuspended = false)
    {
        if (profile is null)
            return new IndexEntry([], NoEmail, Encoding.ASCII.GetBytes(id));
        string[] words = [SearchText.Fold(profile.Name ?? ""), SearchText.FoldSpelledOut(profile.Name ?? ""), SearchText.Fold(profile.Email ?? "")];
        var lines = $"{id}\n{string.Join(' ', words.Distinct())}\n{PhoneNotation.DigitsOf(profile.Phone ?? "")}";
        var rank = isEmailConfirmed switch { true => 1, null => 2, false => 3 };
        return new IndexEntry([], profile.Email is { } address ? HashOf(address) | rank : NoEmail, Encoding.UTF8.GetBytes(lines), isSuspended);
    }

    /// <summary>Creates the entry of a deleted account. A search finds its former profile, but no mail or sign-in finds its address.</summary>
    public static IndexEntry OfDeleted(string id, SubscriberProfile former) => new([], NoEmail, Of(id, former).Text);

    /// <summary>A hash of an address, ignoring case. It differs between processes, so a user cannot choose an address that collides.</summary>
    /// <returns>Never <see cref="NoEmail"/>.</returns>
    public static int HashOf(string address) =>
        (address.GetHashCode(StringComparison.OrdinalIgnoreCase) & ~RankBits) is not NoEmail and var hash ? hash : RankBits + 1;

    /// <summary>Returns a copy with version stamps, which show when the profile must be read again.</summary>
    /// <param name="stamps">Per region, a hash of the existence record's version as listed before the read. An empty list forces another read.</param>
    public IndexEntry Stamped(ReadOnlySpan<int> stamps) => new(stamps, EmailKey, Text, IsSuspended);

    /// <summary>Whether every responding region still lists the version that was read.</summary>
    public bool IsCurrent(ReadOnlySpan<int> stamps)
    {
        if (StampCount != stamps.Length)
            return false;
        for (var region = 0; region < stamps.Length; region++)
        {
            if (stamps[region] != NoStamp && stamps[region] != MemoryMarshal.Read<int>(_bytes.AsSpan(1 + (region * sizeof(int)))))
                return false;
        }

        return true;
    }
}
