using System.Text.Json;
using System.Text.Json.Nodes;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Requests to the JSON API, and checks of their responses.</summary>
internal static class JsonSteps
{
    public static string Api(this Phone phone, string path) => $"/api/v1/subscribers/{phone.Segment}/{path}";

    public static Task<Answer> PostJsonAsync(this Phone phone, string path, object body) => phone.SendJsonAsync("POST", path, body);

    public static Task<Answer> SendJsonAsync(this Phone phone, string method, string path, object body) =>
        phone.SendAsync(method, phone.Api(path), JsonSerializer.Serialize(body), ("Content-Type", "application/json"));

    /// <summary>The body of a read that must succeed.</summary>
    public static async Task<JsonNode> ReadJsonAsync(this Phone phone, string path) => (await phone.GetAsync(phone.Api(path))).Ok();

    /// <summary>The elements of an array member.</summary>
    public static List<JsonNode> All(this JsonNode parent, string member) => [.. parent[member]!.AsArray().Select(element => element!)];

    public static Task<Answer> BatchAsync(this Phone phone, params object[] changes) => phone.BatchAsync(Guid.NewGuid(), changes);

    public static Task<Answer> BatchAsync(this Phone phone, Guid requestId, params object[] changes) =>
        phone.PostJsonAsync("changes", new { requestId, changes });

    /// <summary>Sends a batch twice. Both attempts must succeed with the same response.</summary>
    public static async Task<JsonNode> CommitTwiceAsync(this Phone phone, params object[] changes)
    {
        var id = Guid.NewGuid();
        var first = await phone.BatchAsync(id, changes);
        var result = first.Ok();
        Assert.Equal(first.Text, (await phone.BatchAsync(id, changes)).Text);
        return result;
    }

    public static object PutCard(string uid, string name = "Ann Example", string collection = "contacts") =>
        new { op = "put", kind = "addressBook", collection, name = $"{uid}.vcf", body = Samples.Card(uid, name) };

    /// <summary>The body of a response that must be a success.</summary>
    public static JsonNode Ok(this Answer answer)
    {
        Assert.True(answer.Code == 200, $"{answer.Code} {answer.Text}");
        return JsonNode.Parse(answer.Text)!;
    }

    /// <summary>The status, reason and index of a problem document, such as "412 PreconditionFailed 0".</summary>
    public static string Problem(this Answer answer)
    {
        var problem = JsonNode.Parse(answer.Text)!;
        return $"{answer.Code} {problem["reason"]} {problem["index"]}".TrimEnd();
    }
}
