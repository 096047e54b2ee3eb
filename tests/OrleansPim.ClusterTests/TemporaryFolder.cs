namespace OrleansPim.ClusterTests;

/// <summary>A folder of a test's own, deleted in the end.</summary>
internal sealed class TemporaryFolder : IDisposable
{
    private bool _isKept;

    /// <summary>Its full path.</summary>
    public string Path { get; } = Directory.CreateTempSubdirectory("orleanspim-").FullName;

    /// <summary>Makes a folder in it.</summary>
    public string Make(params string[] names) => Directory.CreateDirectory(System.IO.Path.Combine([Path, .. names])).FullName;

    /// <summary>Leaves it in place as the evidence of a failure, and returns its path.</summary>
    public string Keep()
    {
        _isKept = true;
        return Path;
    }

    public void Dispose()
    {
        if (!_isKept)
            Directory.Delete(Path, recursive: true);
    }
}
