using System.IO.Compression;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Files that a person gives to an import, and what came of them.</summary>
internal static class Imports
{
    public static Task<JsonNode> ImportAsync(this Phone phone, string file, string query = "") => phone.ImportAsync(Encoding.UTF8.GetBytes(file), query);

    public static async Task<JsonNode> ImportAsync(this Phone phone, byte[] file, string query = "")
    {
        var content = new ByteArrayContent(file);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/octet-stream");
        var answer = await phone.SendAsync("POST", $"/api/v1/subscribers/{phone.Segment}/import{query}", content);
        Assert.True(answer.Code == 200, answer.Text);
        return JsonNode.Parse(answer.Text)!;
    }

    public static (int Stored, int Kept, int Refused) Tally(this JsonNode answer) => ((int)answer["stored"]!, (int)answer["kept"]!, (int)answer["refused"]!);

    /// <summary>The bodies in a collection, in the order of their names.</summary>
    public static async Task<List<string>> BodiesAsync(this Phone phone, string kind = "addressBook", string collection = "contacts")
    {
        var items = JsonNode.Parse((await phone.GetAsync($"/api/v1/subscribers/{phone.Segment}/items?kind={kind}&collection={collection}&bodies=true")).Text)!["items"]!.AsArray();
        return [.. items.Select(item => (string)item!["body"]!)];
    }

    public static byte[] Archive(params (string Path, string Text)[] files) => Pack(files.Select(file => (file.Path, (object)file.Text)));

    /// <summary>An archive of texts and byte arrays.</summary>
    public static byte[] Pack(params IEnumerable<(string Path, object Content)> files)
    {
        using var bytes = new MemoryStream();
        using (var archive = new ZipArchive(bytes, ZipArchiveMode.Create, leaveOpen: true))
        {
            foreach (var (path, content) in files)
            {
                using var output = archive.CreateEntry(path).Open();
                output.Write(content as byte[] ?? Encoding.UTF8.GetBytes((string)content));
            }
        }

        return bytes.ToArray();
    }
}
