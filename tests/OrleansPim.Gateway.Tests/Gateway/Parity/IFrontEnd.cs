using OrleansPim.Contracts.Identity;

namespace OrleansPim.Tests.Gateway.Parity;

/// <summary>The steps of a journey, as one person takes them through one front end. Results are plain text, so that front ends can be compared.</summary>
internal interface IFrontEnd
{
    /// <returns>The new ETag, or <see langword="null"/> if the condition failed.</returns>
    Task<string?> PutAsync(CollectionId collection, string name, string body, string? ifMatch);

    Task DeleteContactAsync(string name);

    /// <summary>The changes of the contacts since the previous call: each name with its body, which is <see langword="null"/> after a deletion.</summary>
    Task<IEnumerable<(string Name, string? Body)>> SyncContactsAsync();

    /// <summary>The body of each contact, or <see langword="null"/> for a missing one.</summary>
    Task<IEnumerable<string?>> GetContactsAsync(params string[] names);

    /// <summary>The names of the matching contacts.</summary>
    Task<IEnumerable<string>> SearchContactsAsync(string word);

    /// <summary>The occurrences of January 2099 in the default calendar.</summary>
    Task<IEnumerable<(DateTimeOffset Start, string Title)>> ExpandAsync();

    /// <summary>Accepts the only invitation of a stranger.</summary>
    Task AcceptAsync();

    /// <summary>Another person's busy time in January 2099.</summary>
    Task<IEnumerable<(DateTimeOffset Start, DateTimeOffset End)>> FindBusyTimeAsync(string address);
}
