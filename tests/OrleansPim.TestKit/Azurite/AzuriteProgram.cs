using OrleansPim.TestKit.Programs;

namespace OrleansPim.TestKit.Azurite;

/// <summary>The pinned Azurite, installed on first use.</summary>
internal static class AzuriteProgram
{
    /// <summary>The reason for skipping a test that needs it.</summary>
    public const string Missing = "The program azurite could not be installed (npm ci in tests/azurite).";

    private static readonly NpmFolder Folder = new("azurite");

    /// <summary>The entry point of the blob service; <see langword="null"/> if it could not be installed.</summary>
    public static string? Path => Folder.Find("node_modules/azurite/dist/src/blob/main.js");
}
