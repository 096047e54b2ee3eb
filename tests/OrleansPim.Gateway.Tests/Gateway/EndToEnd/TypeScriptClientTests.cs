using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Gateway;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>The OpenAPI document is enough to build a front end in another language. The journey is in tests/typescript.</summary>
[Trait("Category", "Slow")]
public sealed class TypeScriptClientTests
{
    private static readonly NpmFolder Sources = new("typescript");

    [Fact]
    public async Task A_client_generated_from_the_served_document_compiles_and_completes_a_whole_journey()
    {
        var modules = Sources.Find("node_modules");
        Assert.SkipWhen(modules is null, "The program openapi-typescript could not be installed (npm ci in tests/typescript).");
        await using var host = new GatewayHost { Configure = services => services.Configure<GatewayOptions>(options => options.SubscriberQuota = 100_000_000) };
        await host.InitializeAsync();
        var phone = await host.NewPhoneAsync();
        var folder = Directory.CreateTempSubdirectory("pim-typescript-").FullName;
        try
        {
            foreach (var file in (string[])["package.json", "tsconfig.json", "journey.ts"])
                File.Copy(Sources.Find(file)!, In(file));
            Directory.CreateSymbolicLink(In("node_modules"), modules);
            await File.WriteAllBytesAsync(In("openapi.json"), (await phone.GetAsync("/api/v1/openapi.json")).Body, TestContext.Current.CancellationToken);

            await RunNodeAsync(In("node_modules/openapi-typescript/bin/cli.js"), In("openapi.json"), "--output", In("pim.ts"));
            await RunNodeAsync(In("node_modules/typescript/bin/tsc"), "--project", folder);
            var output = await RunNodeAsync(In("journey.js"), host.Address.GetLeftPart(UriPartial.Authority), phone.Subscriber.Value, phone.Password!);

            Assert.Contains("The journey is complete.", output, StringComparison.Ordinal);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }

        string In(string file) => Path.Combine(folder, file);
    }

    private static async Task<string> RunNodeAsync(params string[] arguments)
    {
        var (code, output) = await ShortProgram.RunAsync("node", arguments, TestContext.Current.CancellationToken);
        Assert.True(code == 0, $"{Path.GetFileName(arguments[0])} exited with {code}: {output}");
        return output;
    }
}
