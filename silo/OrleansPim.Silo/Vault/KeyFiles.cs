using System.Security.Cryptography;
using System.Text;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Stores.Files;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Secrets;

namespace OrleansPim.Silo.Vault;

/// <summary>Writes the vault's secrets into a data folder, readable only by their owner. Every restore of a secret uses it.</summary>
/// <remarks>A file with other content is copied before it is replaced. Repeating a call changes nothing.</remarks>
internal sealed class KeyFiles(NodeSettings settings, VaultKeys keys)
{
    private const string TokenSetting = "Pim__Admin__Token=";
    private const string KeySetting = "Pim__Replication__RecordKeys__";

    private readonly List<string> _report = [];

    /// <summary>What happened to each file, one on a line.</summary>
    public IReadOnlyList<string> Report => _report;

    /// <summary>The integrity keys that the settings and the data folder have.</summary>
    public IEnumerable<string> LocalIntegrityKeys => KeyObserver.ReadIntegrityKeys(settings)
        .Concat(SecretFile.ReadLines(NodeFiles.SiloSecrets(settings.Node)).Where(line => line.StartsWith(KeySetting, StringComparison.Ordinal))
            .Select(line => line.Split('=', 2)[^1]));

    /// <summary>Writes the files of a data folder.</summary>
    /// <param name="integrityKeys">The key for <c>record.key</c>, and then those for <c>former.keys</c>; with none, both are left alone.</param>
    /// <param name="needed">The keys that existing regions name, and that the files must therefore have.</param>
    public void WriteFiles(IReadOnlyList<string> integrityKeys, IReadOnlyCollection<RecordKeyId> needed)
    {
        var files = (keys.Secrets?.Files ?? new Dictionary<string, byte[]>())
            .Where(file => file.Key is not (OperatorCopy.FileName or SwitchCopy.FileName or KeyKinds.Integrity or KeyKinds.FormerIntegrity))
            .ToDictionary(StringComparer.Ordinal);

        // The key history takes precedence: a process with outdated settings may have written the newest copy of the secrets, but cannot revert the history.
        foreach (var kind in keys.RecoveryKeyId is null ? [] : (string[])[KeyKinds.SyncToken, KeyKinds.NodeToken])
        {
            if (keys.History.Current(kind) is [_, ..] current)
                files[kind] = ToBytes(current);
        }

        if (integrityKeys.Count > 0)
            WriteIntegrityKeys(integrityKeys, needed);
        foreach (var (name, content) in files)
            Put(Path.Combine(Path.GetFullPath(settings.Node.DataPath), Path.GetFileName(name)), content, lines => MayBeNewer(name, lines));
    }

    /// <summary>Writes the recovery keys that were given, the vault's newest first, so that the node continues its backups.</summary>
    public void WriteRecoveryKeys()
    {
        // The next backup would lock the vault with a key that may have been given by mistake.
        if (keys.IsUnlocked && settings.Vault.RecoveryKeys.Count > 0)
        {
            _report.Add("WARNING: The vault has no recovery key, so the given one was not stored. To lock it, run pim vault key once the service runs.");
            return;
        }

        var given = RecoveryKeyFile.Read(settings).OrderByDescending(key => key.Id == keys.RecoveryKeyId).ToList();
        if (given.Count > 0)
        {
            Put(NodeFiles.RecoveryKeys(settings.Node), ToBytes(given.Select(key => key.Text)),
                lines => given.ToHashSet<RecoveryKey?>().SetEquals(lines.Select(RecoveryKey.TryParse)));
        }
    }

    /// <summary>Writes a cluster's secrets as environment files. The vault lacks the silos' token, so it is new unless the file has one.</summary>
    public void WriteSettings(IReadOnlyList<string> integrityKeys)
    {
        var path = NodeFiles.SiloSecrets(settings.Node);
        var token = Array.Find(SecretFile.ReadLines(path), line => line.StartsWith(TokenSetting, StringComparison.Ordinal));
        PutSettings(path, [token ?? TokenSetting + SecretFile.NewSecret(), .. integrityKeys.Select((key, index) => $"{KeySetting}{index}={key}")]);
        if (token is null)
            _report.Add("The silos' node token in it is a new one. Operators keep their own tokens.");
        if (keys.History.Current(KeyKinds.SyncToken) is [var syncTokenKey])
            PutSettings(NodeFiles.GatewaySecrets(settings.Node), [$"Pim__Gateway__SyncTokenKey={syncTokenKey}"]);
    }

    private static byte[] ToBytes(IEnumerable<string> lines) => Encoding.UTF8.GetBytes(string.Concat(lines.Select(line => $"{line}\n")));

    // Further keys go to former.keys, because version 0.5.0 reads all of record.key as one key. record.key is written last, since it lets a node start.
    private void WriteIntegrityKeys(IReadOnlyList<string> integrityKeys, IReadOnlyCollection<RecordKeyId> needed)
    {
        var (path, formerPath) = (NodeFiles.RecordKey(settings.Node), NodeFiles.FormerKeys(settings.Node));
        var existing = SecretFile.ReadLines(path);
        var stays = MayBeNewer(KeyKinds.Integrity, existing) && (needed.Count == 0 || VaultKeys.IdsOf(existing).Intersect(needed).Any());
        var further = stays ? integrityKeys.Where(key => VaultKeys.IdsOf([key]).Intersect(needed).Any()).Except(existing) : integrityKeys.Skip(1);
        if (further.ToArray() is [_, ..] wanted)
            Put(formerPath, ToBytes(wanted.Union(SecretFile.ReadLines(formerPath))), lines => !wanted.Except(lines).Any());
        Put(path, ToBytes(integrityKeys.Take(1)), _ => stays);
    }

    private void PutSettings(string path, string[] wanted) => Put(path, ToBytes(wanted), lines => !wanted.Except(lines).Any());

    // A secret that the vault does not know may be newer than the last backup, if this node has run before. A prefix of a known one is only truncated.
    private bool MayBeNewer(string kind, string[] lines) => File.Exists(new NodeMemoryFile(settings.Node.DataPath).Path)
        && lines.Any(line => line.Length >= AdministrationOptions.MinimumTokenLength
            && !keys.History.All(kind).Any(known => known.StartsWith(line, StringComparison.Ordinal)));

    private void Put(string path, byte[] content, Func<string[], bool> stays)
    {
        if (AtomicFile.CreateSecretIfAbsent(path, content))
        {
            _report.Add($"{path} was restored.");
            return;
        }

        var existing = File.ReadAllBytes(path);
        if (Encoding.Latin1.GetString(existing).Trim() == Encoding.Latin1.GetString(content).Trim())
        {
            _report.Add($"{path} is already correct.");
        }
        else if (stays(SecretFile.ReadLines(path)))
        {
            _report.Add($"{path} was left unchanged: it may be newer than the vault's copy.");
        }
        else
        {
            var copy = NodeFiles.Replaced(path, Convert.ToHexStringLower(SHA256.HashData(existing).AsSpan(0, 8)));
            AtomicFile.CreateSecretIfAbsent(copy, existing);
            AtomicFile.Replace(path, content, isSecret: true);
            _report.Add($"{path} was replaced. Its former content is in {copy}.");
        }
    }
}
