using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: a device that was revoked by mistake needs no new password. Method: a phone, and an operator who changes their mind.</summary>
[Collection(NodeCollection.Name)]
public sealed class ReturnedDeviceTests(RunningNode node)
{
    [Fact]
    public async Task Revoked_device_is_let_in_again_with_the_password_that_it_has()
    {
        var phone = await CommandLine.AddPhoneAsync(node, "returning");
        await CommandLine.RunAsync(node, "device", "revoke", "returning", "phone");
        var locked = await phone.GetAsync(phone.Contacts);

        var returned = await CommandLine.RunAsync(node, "device", "return", "returning", "phone");
        var open = await phone.GetAsync(phone.Contacts + "nobody.vcf");
        var twice = await CommandLine.RunAsync(node, "device", "return", "returning", "phone");
        var never = await CommandLine.RunAsync(node, "device", "return", "returning", "laptop");

        Assert.Equal((401, 404), (locked.Code, open.Code));
        Assert.Equal((0, 6, 3), (returned.ExitCode, twice.ExitCode, never.ExitCode));
        Assert.Contains("already has access", twice.Error, StringComparison.Ordinal);
    }
}
