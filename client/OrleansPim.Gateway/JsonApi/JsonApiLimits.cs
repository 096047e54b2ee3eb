namespace OrleansPim.Gateway.JsonApi;

/// <summary>Every limit of the JSON front end, named once; those of the grains hold besides.</summary>
internal static class JsonApiLimits
{
    /// <summary>The longest body of a batch, in bytes: room for the longest item in Base64, and some more.</summary>
    public const int BatchBytes = 16 * 1024 * 1024;

    /// <summary>The longest body of a restore, in bytes.</summary>
    public const int RestoreBytes = 16 * 1024;

    /// <summary>The longest body of an undo, in bytes: enough for the most spans and change ids.</summary>
    public const int UndoBytes = 256 * 1024;

    /// <summary>The longest body that sets something of the account, in bytes: enough for 50 names of address books.</summary>
    public const int SettingBytes = 16 * 1024;

    /// <summary>The longest body of an edit of photos, in bytes: enough for 10,000 paths of usual length.</summary>
    public const int PhotoEditBytes = 1024 * 1024;

    /// <summary>The most names of a multi-get, which must fit into a URL.</summary>
    public const int Names = 100;

    /// <summary>The most values in a body. The longest batch and the longest undo have far fewer.</summary>
    public const int Values = 100_000;

    /// <summary>The longest display name of a collection, in characters.</summary>
    public const int DisplayNameLength = 255;
}
