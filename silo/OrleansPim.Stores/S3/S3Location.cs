namespace OrleansPim.Stores.S3;

/// <summary>Describes and compares the locations of buckets.</summary>
public static class S3Location
{
    private const string Amazon = "amazonaws.com";

    /// <summary>Returns the address of the bucket, for display. It contains no secret.</summary>
    /// <param name="options">Validated options.</param>
    public static string AddressOf(S3RegionStoreOptions options) => string.IsNullOrEmpty(options.Endpoint)
        ? $"s3://{options.Bucket}"
        : $"{new Uri(options.Endpoint).GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped).TrimEnd('/')}/{options.Bucket}";

    /// <summary>Tells whether the loss of one account may take both buckets.</summary>
    /// <remarks>That is so if they have one owner or one server. Buckets at Amazon count as separate only if both name their owners.</remarks>
    /// <param name="left">Validated options.</param>
    /// <param name="right">Validated options.</param>
    public static bool MayShareAccount(S3RegionStoreOptions left, S3RegionStoreOptions right)
    {
        var haveOwners = !string.IsNullOrEmpty(left.Owner) && !string.IsNullOrEmpty(right.Owner);
        if (haveOwners && left.Owner == right.Owner)
            return true;
        var server = ServerOf(left);
        return server == ServerOf(right) && !(haveOwners && server == Amazon);
    }

    private static string ServerOf(S3RegionStoreOptions options)
    {
        if (string.IsNullOrEmpty(options.Endpoint))
            return Amazon;
        var address = new Uri(options.Endpoint);
        var host = address.IdnHost.TrimEnd('.');
        return host.EndsWith($".{Amazon}", StringComparison.Ordinal) ? Amazon : $"{(host == "localhost" ? "127.0.0.1" : host)}:{address.Port}";
    }
}
