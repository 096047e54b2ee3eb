namespace OrleansPim.Stores.Azure;

/// <summary>Every limit of the Azure region store, named once.</summary>
internal static class AzureLimits
{
    /// <summary>The shortest name of a container that Azure takes.</summary>
    public const int ShortestContainerName = 3;

    /// <summary>The longest name of a container that Azure takes.</summary>
    public const int LongestContainerName = 63;

    /// <summary>The longest version token that can be one of Azure's.</summary>
    public const int LongestToken = 64;

    /// <summary>The maximum number of blobs in one page of an Azure listing.</summary>
    public const int PageSize = 5_000;

    /// <summary>The maximum number of consecutive empty pages in a listing.</summary>
    public const int EmptyPages = 100_000;

    /// <summary>Connections to one region: each carries one request at a time.</summary>
    public const int Connections = 256;

    /// <summary>The timeout of a listing page, in network timeouts. By default it equals Azure's server-side timeout of 30 s.</summary>
    public const int ListingFactor = 6;

    /// <summary>The longest text that can be a credential, in characters.</summary>
    public const int LongestCredential = 16 * 1024;

    /// <summary>How long a connection is used, so that a change of the account's address is followed.</summary>
    public static readonly TimeSpan ConnectionLifetime = TimeSpan.FromMinutes(5);

    /// <summary>The clock difference that a denial reports. With an account key, Azure denies a request that is 15 minutes old.</summary>
    public static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(10);

    /// <summary>How long making a connection may take.</summary>
    public static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(2);

    /// <summary>The minimum interval between reads of a credential file.</summary>
    public static readonly TimeSpan CredentialLook = TimeSpan.FromSeconds(5);

    /// <summary>How long a request waits for a token. It is below the replica timeout, which would otherwise hide the cause.</summary>
    public static readonly TimeSpan TokenWait = TimeSpan.FromSeconds(1.5);

    /// <summary>The timeout of one token acquisition, which continues even if no request waits for it.</summary>
    public static readonly TimeSpan TokenAttempt = TimeSpan.FromSeconds(10);

    /// <summary>The pause after a failed token acquisition.</summary>
    public static readonly TimeSpan TokenPause = TimeSpan.FromSeconds(1);
}
