using System.Collections.Immutable;
using System.Security.Cryptography;

namespace OrleansPim.Tests.Gateway.Differential;

/// <summary>The expected contents of an account, by unescaped URL path. The path of a collection ends with a slash.</summary>
internal sealed record AccountModel(ImmutableSortedDictionary<string, Resource> Resources)
{
    public static AccountModel Empty { get; } = new(ImmutableSortedDictionary.Create<string, Resource>(StringComparer.Ordinal));

    public IEnumerable<string> Collections => Resources.Keys.Where(path => path.EndsWith('/'));

    public IEnumerable<string> Items => Resources.Keys.Where(path => !path.EndsWith('/'));

    /// <summary>Roughly the bytes that the account takes in a silo's memory. Long bodies stay in the regions.</summary>
    public long Size => Resources.Values.Sum(resource => 400L + (resource.Body.Length <= 8 * 1024 ? resource.Body.Length : 0));

    public static string ParentOf(string path) => path[..(path.LastIndexOf('/', path.Length - 2) + 1)];

    public static bool IsWithin(string path, string root) => path == root || (root.EndsWith('/') && path.StartsWith(root, StringComparison.Ordinal));

    public Resource? Find(string path) => Resources.GetValueOrDefault(path);

    /// <summary>The ETags of a collection's direct members, by path.</summary>
    public SortedDictionary<string, string> MembersOf(string collection) =>
        new(Resources.Where(pair => ParentOf(pair.Key) == collection).ToDictionary(pair => pair.Key, pair => pair.Value.ETag), StringComparer.Ordinal);

    public AccountModel With(string path, Resource resource) => new(Resources.SetItem(path, resource));

    public AccountModel Without(string root) => new(Resources.RemoveRange(Resources.Keys.Where(path => IsWithin(path, root))));

    public AccountModel Copy(string source, string target) => new(Without(target).Resources.SetItems(
        Resources.Where(pair => IsWithin(pair.Key, source)).Select(pair => KeyValuePair.Create(target + pair.Key[source.Length..], pair.Value))));
}

/// <summary>An item, or <see cref="Collection"/>. A photo has no UID.</summary>
internal sealed record Resource(byte[] Body, string? Uid)
{
    public static Resource Collection { get; } = new([], null) { ETag = string.Empty };

    public string ETag { get; private init; } = $"\"{Convert.ToHexStringLower(SHA256.HashData(Body))[..32]}\"";
}
