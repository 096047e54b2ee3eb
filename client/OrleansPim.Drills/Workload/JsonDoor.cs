using System.Text.Json;

namespace OrleansPim.Drills.Workload;

/// <summary>The workload's client ("door") for the JSON API. Its writes carry request ids, so they are safe to retry.</summary>
/// <param name="http">Sends the requests.</param>
/// <param name="subscriber">The id of the subscriber whose contacts are used.</param>
internal sealed class JsonDoor(HttpDoor http, string subscriber) : IDoor
{
    private const string Collection = "kind=addressBook&collection=contacts";

    public string Name => "json";

    public string Place => http.Place;

    public bool RemembersRequests => true;

    public Task<DoorAnswer> ReadAsync(string item, bool newest, CancellationToken cancellationToken) =>
        http.ReadAsync(PathOf($"content?{Collection}&name={item}"), newest, cancellationToken);

    public async Task<DoorAnswer> WriteAsync(string item, string card, string? tag, Guid requestId, CancellationToken cancellationToken)
    {
        var change = new Change("put", "addressBook", "contacts", item, card, tag, tag is null);
        var answer = await http.SendAsync(
            new HttpRequestMessage(HttpMethod.Post, PathOf("changes")) { Content = JsonContent.Create(new Batch(requestId, [change])) },
            cancellationToken).ConfigureAwait(false);
        return answer.IsDone ? answer with { Tag = TagOf(answer.Card) } : answer;
    }

    /// <summary>The names of the subscriber's contacts with their entity tags.</summary>
    /// <returns>The tags by name; <see langword="null"/> if they could not be listed.</returns>
    public async Task<IReadOnlyDictionary<string, string>?> ListAsync(CancellationToken cancellationToken)
    {
        var tags = new Dictionary<string, string>(StringComparer.Ordinal);
        var after = string.Empty;
        do
        {
            var page = await http.SendAsync(
                new HttpRequestMessage(HttpMethod.Get, PathOf($"items?{Collection}{after}")), cancellationToken).ConfigureAwait(false);
            if (!page.IsDone)
                return null;
            using var document = JsonDocument.Parse(page.Card!);
            foreach (var item in document.RootElement.GetProperty("items").EnumerateArray())
                tags[item.GetProperty("name").GetString()!] = item.GetProperty("eTag").GetString()!;
            after = document.RootElement.TryGetProperty("after", out var next) && next.GetString() is { } name
                ? $"&after={Uri.EscapeDataString(name)}" : string.Empty;
        }
        while (after.Length > 0);
        return tags;
    }

    private static string? TagOf(string? body)
    {
        using var document = JsonDocument.Parse(body!);
        return document.RootElement.GetProperty("outcomes")[0].GetProperty("eTag").GetString();
    }

    private Uri PathOf(string rest) => new($"api/v1/subscribers/{Uri.EscapeDataString(subscriber)}/{rest}", UriKind.Relative);

    private sealed record Batch(Guid RequestId, Change[] Changes);

    private sealed record Change(string Op, string Kind, string Collection, string Name, string Body, string? IfMatch, bool MustNotExist);
}
