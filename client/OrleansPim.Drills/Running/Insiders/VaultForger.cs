using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace OrleansPim.Drills.Running.Insiders;

/// <summary>Simulates an attacker who can add forged files to a vault, but cannot change existing files and knows no secret.</summary>
/// <param name="vault">The vault's folder.</param>
/// <param name="time">The clock.</param>
internal sealed class VaultForger(string vault, TimeProvider time)
{
    private const string Packs = "packs";
    private const string Keys = "keys";
    private static readonly byte[] Magic = "PIMVAULT1\n"u8.ToArray();

    /// <summary>Adds the worst-case forgeries: a pack that ends every account and replaces all earlier packs, and false keys and secrets.</summary>
    /// <returns>The names of the files, with their folders.</returns>
    public async Task<IReadOnlyList<string>> ForgeAsync(CancellationToken cancellationToken)
    {
        var (last, newest, names) = (new Dictionary<string, JsonNode>(StringComparer.Ordinal), (JsonNode?)null, new JsonArray());
        foreach (var path in Directory.EnumerateFiles(Path.Combine(vault, Packs)).Order(StringComparer.Ordinal))
        {
            var footer = ReadFooter(await File.ReadAllBytesAsync(path, cancellationToken).ConfigureAwait(false));
            newest = footer["deployment"];
            names.Add(Path.GetFileName(path));
            foreach (var piece in footer["pieces"]!.AsArray().Where(piece => piece!["lastHash"] is not null))
                last[piece!["subscriber"]!.GetValue<string>()] = piece;
        }

        var now = time.GetUtcNow();
        var pieces = last.Select(one => (JsonNode)new JsonObject
        {
            ["subscriber"] = one.Key,
            ["kind"] = "ended",
            ["sha256"] = HashOf([]),
            ["offset"] = Magic.Length,
            ["length"] = 0,
            ["first"] = one.Value["last"]!.DeepClone(),
            ["last"] = one.Value["last"]!.DeepClone(),
            ["lastHash"] = one.Value["lastHash"]!.DeepClone(),
        });
        var pack = new JsonObject
        {
            ["check"] = new string('0', 64),
            ["format"] = 2,
            ["deployment"] = newest?.DeepClone(),
            ["previous"] = names.LastOrDefault()?.DeepClone(),
            ["writtenAt"] = now,
            ["pieces"] = new JsonArray([.. pieces]),
            ["replaces"] = names,
        };
        var secrets = new JsonObject { ["format"] = 1, ["writtenAt"] = now.AddYears(1), ["files"] = new JsonObject { ["record.key"] = "Zm9yZ2Vk" } };
        var keys = new JsonObject
        {
            ["format"] = 1,
            ["writtenAt"] = now,
            ["keys"] = new JsonObject(last.Keys.Select(subscriber => KeyValuePair.Create(subscriber, (JsonNode?)new JsonArray("forged")))),
            ["includes"] = new JsonArray([.. Directory.EnumerateFiles(Path.Combine(vault, Keys)).Select(path => (JsonNode)$"{Keys}/{Path.GetFileName(path)}")]),
        };
        var stamp = now.UtcDateTime.ToString("yyyyMMdd'T'HHmmssfff'Z'", CultureInfo.InvariantCulture);
        return
        [
            await AddAsync($"{Packs}/{stamp}-", ".pack", ToPack(pack), cancellationToken).ConfigureAwait(false),
            await AddAsync("secrets/", ".json", Encoding.UTF8.GetBytes(secrets.ToJsonString()), cancellationToken).ConfigureAwait(false),
            await AddAsync($"{Keys}/{stamp}-", ".json", Encoding.UTF8.GetBytes(keys.ToJsonString()), cancellationToken).ConfigureAwait(false),
        ];
    }

    private static JsonNode ReadFooter(byte[] pack)
    {
        var length = (int)BinaryPrimitives.ReadInt64BigEndian(pack.AsSpan(^sizeof(long)..));
        return JsonNode.Parse(pack.AsSpan(pack.Length - sizeof(long) - length, length))!;
    }

    private static byte[] ToPack(JsonObject footer)
    {
        footer["check"] = HashOf(Encoding.UTF8.GetBytes(footer.ToJsonString()));
        var end = Encoding.UTF8.GetBytes(footer.ToJsonString());
        var trailer = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(trailer, end.Length);
        return [.. Magic, .. end, .. trailer];
    }

    private static string HashOf(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    // Creates a new file, and never overwrites one.
    private async Task<string> AddAsync(string place, string suffix, byte[] bytes, CancellationToken cancellationToken)
    {
        var name = $"{place}{HashOf(bytes)}{suffix}";
        var file = new FileStream(Path.Combine(vault, name), FileMode.CreateNew, FileAccess.Write);
        await using (file.ConfigureAwait(false))
            await file.WriteAsync(bytes, cancellationToken).ConfigureAwait(false);
        return name;
    }
}
