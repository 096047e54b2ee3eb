using OrleansPim.TestKit.S3;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>The settings that put a node's region into a test server's bucket.</summary>
internal static class S3Settings
{
    /// <summary>The bucket, which the test creates.</summary>
    public const string Bucket = "region";

    /// <summary>The environment variables under a section such as <c>Pim__Standby</c>.</summary>
    public static IEnumerable<(string Name, string Value)> Of(string section, S3Process server) =>
    [
        ($"{section}__S3__Bucket", Bucket), ($"{section}__S3__Endpoint", server.Endpoint),
        ($"{section}__S3__AccessKey", S3Process.AccessKey), ($"{section}__S3__SecretKey", S3Process.SecretKey),

        // On a busy machine, SeaweedFS can take longer than the default for a bucket's first write.
        ($"{section}__S3__NetworkTimeoutMilliseconds", "60000"),
    ];
}
