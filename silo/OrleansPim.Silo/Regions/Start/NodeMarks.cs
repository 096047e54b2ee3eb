using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Ledger;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Regions.Start;

/// <summary>A command's copy of the high-water marks in a single node's data folder. The node can start while the command uses it. Thread-safe.</summary>
internal sealed class NodeMarks : IDisposable
{
    private readonly DirectoryInfo? _folder;
    private readonly LedgerWitnessFile? _copy;

    /// <summary>Copies the marks. There are none in a cluster, or while a node runs on the folder.</summary>
    /// <exception cref="IOException">The copy cannot be written.</exception>
    public NodeMarks(NodeOptions node)
    {
        if (!File.Exists(NodeFiles.Witness(node)) || DataFolderUse.IsInUse(node))
            return;
        _folder = Directory.CreateTempSubdirectory("pim-marks-");
        var path = Path.Combine(_folder.FullName, "witness");
        File.Copy(NodeFiles.Witness(node), path);
        _copy = new LedgerWitnessFile(path);
    }

    /// <summary>The mark of a ledger; <see langword="null"/> if there is none.</summary>
    public LedgerSighting? Find(LedgerId ledger) => SubscriberId.TryParse(ledger.Value, out var id) ? _copy?.Recall(id) : null;

    /// <inheritdoc/>
    public void Dispose()
    {
        _copy?.Dispose();
        _folder?.Delete(recursive: true);
    }
}
