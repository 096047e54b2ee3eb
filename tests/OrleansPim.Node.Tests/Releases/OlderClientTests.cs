using OrleansPim.Clustering.Hosting;
using OrleansPim.TestKit.Programs;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Silo;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Releases;

/// <summary>Goal: a program written against a release keeps working. Method: <c>tests/releases/OlderClient.cs</c> with old libraries, and a node.</summary>
/// <remarks>0.1.0b had the first packages. The library of the previous release runs in the old gateway of <c>PreviousReleaseTests</c>.</remarks>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class OlderClientTests
{
    [Theory, InlineData("0.1.0b", "0.1.0"), InlineData("0.5.0", "0.5.0")]
    public async Task Program_with_the_libraries_of_an_older_release_writes_reads_and_syncs(string release, string assemblyVersion)
    {
        var program = Path.Combine(Repository.Root, ".ci", "bin", "releases", $"client-{release}", "OlderClient.dll");
        Assert.SkipUnless(File.Exists(program), "The older clients are not built. Run 'bash .ci/release clients'.");
        var port = FreePort.Take();
        await using var node = new RunningNode { MoreArguments = [$"--Pim:Silo:GatewayPort={port}"] };
        await node.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(node, "ann");
        (await phone.PutCardAsync("phone.vcf", Samples.Card("phone"))).EnsureSuccess();

        var (exitCode, output) = await ShortProgram.RunAsync("dotnet", [program, $"{port}", phone.Password!], TestContext.Current.CancellationToken);

        Assert.True(exitCode == 0, output);
        Assert.Equal($"""
            library: {assemblyVersion}
            provisioned: True
            right password: phone
            wrong password: denied
            sync: Valid, phone.vcf
            read: UID:phone
            edit and add: committed
            edit with an outdated ETag: PreconditionFailed
            sync: Valid, brief.vcf, phone.vcf
            delete: committed
            sync: Valid, brief.vcf deleted
            list: phone.vcf
            photo: committed
            photo reads back: True
            unknown subscriber: UnknownSubscriber

            """, output);
        Assert.Contains("FN:Edited", (await phone.GetAsync(phone.Contacts + "phone.vcf")).Text, StringComparison.Ordinal);
        Assert.Equal(Enumerable.Range(0, 1_100_000).Select(index => (byte)(index % 251)), (await phone.GetAsync(phone.Photos + "a.jpg")).Body);
    }
}
