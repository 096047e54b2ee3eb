using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: people leave, and come back if they change their mind. Method: a phone deletes its account, and an operator undoes it.</summary>
[Collection(NodeCollection.Name)]
public sealed class AccountCommandTests(RunningNode node)
{
    [Fact]
    public async Task Subscriber_deletes_the_account_and_an_operator_brings_it_back()
    {
        var phone = await CommandLine.AddPhoneAsync(node, "leaving");
        await phone.PutCardAsync("eve.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:eve\r\nFN:Eve\r\nN:Eve;;;;\r\nEND:VCARD\r\n");

        var deleted = await phone.SendAsync("DELETE", "/api/v1/subscribers/leaving/account");
        var locked = await phone.GetAsync(phone.Contacts + "eve.vcf");
        var refused = await CommandLine.RunAsync(node, "device", "add", "leaving", "tablet");
        var taken = await CommandLine.RunAsync(node, "subscriber", "add", "leaving");
        var returned = await CommandLine.RunAsync(node, "subscriber", "return", "leaving");
        var back = await phone.GetAsync(phone.Contacts + "eve.vcf");
        var ordered = await CommandLine.RunAsync(node, "subscriber", "delete", "leaving");
        var shown = await CommandLine.RunAsync(node, "subscriber", "show", "leaving");

        Assert.Equal((200, 401, 200), (deleted.Code, locked.Code, back.Code));
        Assert.Equal((6, 6, 0, 0), (refused.ExitCode, taken.ExitCode, returned.ExitCode, ordered.ExitCode));
        Assert.Contains("FN:Eve", back.Text, StringComparison.Ordinal);
        Assert.Contains("pim subscriber return leaving", refused.Error, StringComparison.Ordinal);
        Assert.Contains("Deleted", shown.Output, StringComparison.Ordinal);
    }
}
