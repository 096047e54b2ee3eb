using OrleansPim.TestKit.Azurite;

namespace OrleansPim.ClusterTests.Clusters;

/// <summary>A running cluster on three accounts of Azurite. A <see cref="FolderCluster"/> is cheaper.</summary>
public sealed class AzuriteCluster : RunningCluster
{
    /// <inheritdoc/>
    public override async ValueTask InitializeAsync()
    {
        if (AzuriteProgram.Path is null)
            return;
        await Processes.StartAccountsAsync();
        await base.InitializeAsync();
    }

    /// <inheritdoc/>
    internal override Task IsWholeAsync()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        return base.IsWholeAsync();
    }
}
