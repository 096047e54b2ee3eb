using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Silo.Vault;

namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary>Reads the data folder once, and creates nothing in it. A file that cannot be used is evidence, not a failure.</summary>
internal sealed class FolderSurvey
{
    private readonly NodeSettings _settings;
    private string? _damage;
    private string? _failure;

    /// <summary>Reads the folder.</summary>
    /// <param name="settings">Where it is.</param>
    /// <param name="vault">The vault's location.</param>
    public FolderSurvey(NodeSettings settings, string vault)
    {
        _settings = settings;
        var (node, memory) = (settings.Node, new NodeMemoryFile(settings.Node.DataPath));
        var isSingleNode = File.Exists(NodeFiles.Witness(node)) || node.Regions.All(region => region.IsFolder);
        var tokenKey = new SyncTokenKeyFile(node);

        // The files of a folder that this user may not open look absent, so the folder is listed first to record that failure.
        Try(() => Directory.Exists(node.DataPath) && Directory.EnumerateFileSystemEntries(node.DataPath).Any());
        Memory = Try(memory.Read);
        Sighting = ReadSighting(node);
        var keyFile = new RecordKeyFile(node);
        ReadKeys(keyFile);
        Try(() => RecoveryKeyFile.Read(settings));
        Evidence = new(Path.GetFullPath(node.DataPath), new[] { memory.Path, NodeFiles.RegionNotes(node), NodeFiles.SeenVault(node) }.Any(File.Exists))
        {
            IsInUse = DataFolderUse.IsInUse(node),
            LacksTokenKey = isSingleNode && string.IsNullOrEmpty(settings.Gateway.SyncTokenKey) && Try(() => tokenKey.IsMissing),
            IsTokenKeyDamaged = File.Exists(tokenKey.Path) && Try(() => tokenKey.IsMissing),
            MayCreateTokenKey = File.Exists(memory.Path) && !File.Exists(tokenKey.Path),
            HasKey = settings.Replication.RecordKeys.Count == 0 && !keyFile.IsMissing,
            HasClusterSecrets = File.Exists(NodeFiles.SiloSecrets(node)),
            DamagedKey = keyFile.IsDamaged ? keyFile.Path : null,
            RestoringFrom = Try(() => RestoreNote.TryRead(node) is { } note ? (note.IsServable ? null : note.Vault)
                : File.Exists(NodeFiles.Restore(node)) ? vault : null),
            HadVault = settings.Vault.Enabled && Try(() => new SeenVault(node).Had(vault)),
            Damage = _damage,
            Failure = _failure,
            DamagedMemory = Memory is null && File.Exists(memory.Path) ? memory.Path : null,
        };
    }

    /// <summary>What the folder shows.</summary>
    public FolderEvidence Evidence { get; }

    /// <summary>The record of the first start; <see langword="null"/> if there is no usable one.</summary>
    public NodeMemory? Memory { get; }

    /// <summary>The regions' progress as the node last recorded it, for rollback detection; <see langword="null"/> if it is unknown.</summary>
    public DeploymentSighting? Sighting { get; }

    /// <summary>The keys that a node would have. Where there is none, a random one stands in, or sealed regions would be trusted unchecked.</summary>
    public RecordSeals NewSeals() => new(
        ReadKeys(new RecordKeyFile(_settings.Node)) ?? [new RecordKey(SecretFile.NewSecret())],
        [.. _settings.Replication.LostRecordKeys.Select(RecordKeyId.Parse)]);

    // This avoids NodeSeals, which would write a new key in place of one that is declared as lost.
    private List<RecordKey>? ReadKeys(RecordKeyFile file) => _settings.Replication.RecordKeys is { Count: > 0 } keys
        ? [.. keys.Select(text => new RecordKey(text))]
        : Try<List<RecordKey>>(() => [file.Read(), .. file.ReadAll()]);

    // A failure is not reported, because a node can start without this file.
    private static DeploymentSighting? ReadSighting(NodeOptions node)
    {
        try
        {
            return RegionNotes.TryReadFile(NodeFiles.RegionNotes(node));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private T? Try<T>(Func<T> read)
    {
        try
        {
            return read();
        }
        catch (StartRefusedException exception)
        {
            _damage ??= exception.Message;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            _failure ??= exception.Message;
        }

        return default;
    }
}
