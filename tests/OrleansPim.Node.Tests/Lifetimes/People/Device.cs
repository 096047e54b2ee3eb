using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Lifetimes.Checks;

namespace OrleansPim.Tests.Lifetimes.People;

/// <summary>A device that keeps real bytes, and deletes them as the apps of its kind do. It tells the facts what it sends.</summary>
internal sealed class Device
{
    private readonly MirrorDevice _app;
    private readonly string _password;
    private readonly TimeProvider _clock;

    // The value of each change that waits, by its path.
    private readonly Dictionary<string, Value> _unsent = [];
    private readonly HashSet<string> _missedDeletions = [];
    private bool _hasMissedLoss;

    public Device(Account account, DeviceKind kind, string password, TimeProvider clock)
    {
        Account = account;
        Kind = kind;
        _password = password;
        _clock = clock;
        _app = new MirrorDevice(usesTokens: kind == DeviceKind.Token, usesMultiget: false)
        {
            Collections = _ => kind == DeviceKind.Uploader ? [] : [.. KindsOf(kind).Select(account.FolderOf)],
            Acknowledged = Acknowledge,
            PageSize = 2,
        };
    }

    public Account Account { get; }

    public DeviceKind Kind { get; }

    /// <summary>Whether its password is valid.</summary>
    public Fact Access => Account.FactOf($"password of the {Kind} device");

    /// <summary>The bodies by their paths.</summary>
    public IReadOnlyDictionary<string, byte[]> Copy => _app.Copy;

    public IReadOnlyCollection<string> Waiting => _unsent.Keys;

    public static IReadOnlyList<ItemKind> KindsOf(DeviceKind kind) =>
        kind is DeviceKind.Token or DeviceKind.Listing ? [ItemKind.Contact, ItemKind.Event] : [ItemKind.Photo];

    public bool Follows(string path) => Kind != DeviceKind.Uploader && KindsOf(Kind).Any(kind => Account.IsOf(kind, path));

    /// <summary>The mark of its copy of an item; empty if it has none.</summary>
    public string MarkOf(string path) => Copy.TryGetValue(path, out var body) ? Value.MarkOf(body) : string.Empty;

    /// <summary>Whether its item was deleted between two losses, while this device could complete no sync (docs/concepts/limits.md).</summary>
    public bool HasMissedDeletion(string path) => _missedDeletions.Contains(path);

    /// <summary>Records a disaster that may have lost changes.</summary>
    public void NoteLoss()
    {
        var followed = Copy.Keys.Where(path => !Account.IsUnfollowed(path));
        if (_hasMissedLoss)
            _missedDeletions.UnionWith(followed.Where(path => !Account.FactOf(path).Wanted.Exists));
        _hasMissedLoss = true;
    }

    /// <summary>Adds, edits or deletes an item, as a person does. The next sync sends the change.</summary>
    public void Enter(string path, Value value)
    {
        Account.FactOf(path).Choose(value);
        _unsent[path] = value;
        if (value.Body is { } body)
            _app.Put(path, body);
        else
            _app.Delete(path);
    }

    /// <returns>Whether all requests succeeded.</returns>
    public async Task<bool> SyncAsync(Uri gateway)
    {
        foreach (var (path, value) in _unsent)
            Account.FactOf(path).Attempt(value);
        var isDone = await _app.SyncAsync(Account.Connect(gateway, _password));

        // The app gives up a change that has lost a conflict.
        foreach (var path in _unsent.Keys.Except(_app.Waiting).ToList())
            _unsent.Remove(path);
        if (isDone)
            _hasMissedLoss = false;
        return isDone;
    }

    public override string ToString() => $"{Account.Id}'s {Kind} device";

    private void Acknowledge(string path)
    {
        Account.FactOf(path).Acknowledge(_unsent[path], _clock.GetUtcNow());
        if (Kind == DeviceKind.Uploader)
            _app.Copy.Remove(path);
    }
}

/// <summary>When a device deletes its copy.</summary>
internal enum DeviceKind
{
    /// <summary>Like iOS: when a delta says so, or a full sync after a refused token lacks the item.</summary>
    Token,

    /// <summary>Like vdirsyncer: when a listing lacks the item.</summary>
    Listing,

    /// <summary>Like rclone bisync: when a listing lacks the photo.</summary>
    Mirror,

    /// <summary>Like Nextcloud's phone apps: when the upload has succeeded.</summary>
    Uploader,
}
