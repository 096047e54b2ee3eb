namespace OrleansPim.TestKit.S3;

/// <summary>An S3 server from conda-forge, found on the PATH. <c>.ci/run</c> installs both.</summary>
/// <param name="Name">The name of the executable.</param>
/// <param name="Package">The package that contains it.</param>
internal sealed record S3Program(string Name, string Package)
{
    /// <summary>SeaweedFS, which honours every condition.</summary>
    public static S3Program SeaweedFs { get; } = new("weed", "seaweedfs=4.18");

    /// <summary>MinIO, which ignores some conditions, so the probe must refuse it.</summary>
    public static S3Program Minio { get; } = new("minio", "minio-server");

    /// <summary>The executable; <see langword="null"/> if it is not installed.</summary>
    public string? Path { get; } = (Environment.GetEnvironmentVariable("PATH") ?? string.Empty)
        .Split(System.IO.Path.PathSeparator).Select(folder => System.IO.Path.Combine(folder, Name)).FirstOrDefault(File.Exists);

    /// <summary>The reason for skipping a test that needs it.</summary>
    public string Missing => $"The program {Name} is not installed (conda-forge package {Package}).";
}
