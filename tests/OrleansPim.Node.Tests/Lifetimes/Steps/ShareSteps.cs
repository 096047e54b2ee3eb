using System.Text.Json;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Lifetimes.Checks;
using OrleansPim.Tests.Lifetimes.People;
using OrleansPim.Tests.Lifetimes.Scripts;

namespace OrleansPim.Tests.Lifetimes.Steps;

/// <summary>Shared calendars. A recipient's copy counts for no rule, because it ends with the share.</summary>
internal static class ShareSteps
{
    private static readonly (string, string) Json = ("Content-Type", "application/json");

    public static IReadOnlyList<StepKind> All { get; } =
    [
        new("share", 2, choose => $"{choose.Name} {choose.OtherName()}", StepKind.OfAccount(ShareAsync)) { Sequels = ["read-shares", "unshare"] },
        new("unshare", 0, choose => choose.Name, StepKind.OfAccount(UnshareAsync)) { Sequels = ["read-shares"] },
        new("read-shares", 1, _ => string.Empty, (life, _) => ReadAllAsync(life)),
    ];

    /// <summary>Lets every recipient read what was ever shared with them.</summary>
    public static async Task ReadAllAsync(Lifetime life)
    {
        if (life.Service.Gateway is not { } gateway)
            return;
        foreach (var recipient in life.Accounts)
        {
            foreach (var (owner, folder) in recipient.Received)
                await ReadAsync(recipient, recipient.Connect(gateway), owner, folder);
        }
    }

    private static string SharesOf(Account account) => $"/api/v1/subscribers/{account.Id}/shares";

    private static async Task ReadAsync(Account recipient, Phone phone, Account owner, string folder)
    {
        var listing = await phone.PropfindAsync(folder, 1, "<getetag/>");
        if (listing.Code != 207)
            return;
        if (!owner.ShareWith(recipient).Possible.Contains(Account.On))
            throw new Violation(Rule.RightBytes, $"{recipient.Id} can list the calendar that {owner.Id} no longer shares.");
        foreach (var path in listing.Hrefs.Where(path => path != folder))
        {
            if (await phone.GetAsync(path) is { Code: 200 } item)
                Checker.CheckBody(owner, owner.FolderOf(ItemKind.Event) + Path.GetFileName(path), item.Body);
        }
    }

    private static async Task ShareAsync(Lifetime life, Account owner, Step step)
    {
        if (life.Service.Gateway is not { } gateway || !life.Names.TryGetValue(step.Words[1], out var recipient))
            return;
        var grant = JsonSerializer.Serialize(new { kind = "calendar", collection = "calendar", with = recipient.Id, access = "read" });
        var given = await owner.Connect(gateway).SendAsync("PUT", $"{SharesOf(owner)}/given", grant, Json);
        life.Record(owner.ShareWith(recipient), Account.On, given.IsSuccess);
        var phone = recipient.Connect(gateway);
        if (await phone.GetAsync(SharesOf(recipient)) is not { Code: 200 } shares)
            return;
        var received = JsonElement.Parse(shares.Text).GetProperty("received").EnumerateArray();
        foreach (var share in received.Where(share => share.GetProperty("owner").GetString() == owner.Id))
        {
            await phone.SendAsync("POST", $"{SharesOf(recipient)}/received/{share.GetProperty("id")}", """{"state":"accepted"}""", Json);
            recipient.Received[owner] = $"/dav/calendars/{recipient.Id}/{share.GetProperty("collection")}/";
        }
    }

    private static async Task UnshareAsync(Lifetime life, Account owner, Step step)
    {
        if (life.Service.Gateway is not { } gateway)
            return;
        foreach (var recipient in life.Accounts.Where(account => account.Received.ContainsKey(owner)))
        {
            var path = $"{SharesOf(owner)}/given?kind=calendar&collection=calendar&with={recipient.Id}";
            var ended = await owner.Connect(gateway).SendAsync("DELETE", path);
            life.Record(owner.ShareWith(recipient), Value.Absent, ended.IsSuccess);
        }
    }
}
