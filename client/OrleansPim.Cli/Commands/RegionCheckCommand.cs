using System.CommandLine;
using OrleansPim.Cli.Checking;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.Cloud;
using OrleansPim.Stores.S3;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim region check</c>: tests a scratch bucket or container, without a node.</summary>
internal sealed class RegionCheckCommand(CommandContext context)
{
    /// <summary>The check sends 4 MiB in one request, possibly from an operator's slow connection.</summary>
    private const int TimeoutMilliseconds = 60_000;

    private readonly Option<string> _bucket = Text("--bucket", "NAME", "An empty S3 bucket.");
    private readonly Option<string> _region = Text("--region", "NAME", "The bucket's region, such as eu-central-1.");
    private readonly Option<string> _endpoint = Text("--endpoint", "URL", "The bucket's server, if it is not Amazon S3.");
    private readonly Option<string> _owner = Text("--owner", "ID", "The AWS account that must own the bucket.");
    private readonly Option<string> _container = Text(
        "--container", "URL|NAME", "An empty Azure container: its URL, or its name if the credential file has a connection string.");
    private readonly Option<string> _credentials = Text(
        "--credential-file", "FILE", "The credential, in the format of the setting CredentialFile. Without it, an Azure container uses Entra ID.");
    private readonly Option<string> _role = Text("--role-arn", "ARN", "An IAM role to assume instead, with the token of --token-file.");
    private readonly Option<string> _token = Text("--token-file", "FILE", "The web identity token for --role-arn.");
    private readonly Option<string> _sts = Text("--sts-endpoint", "URL", "The token service for --role-arn, if it is not Amazon's in the bucket's region.");
    private readonly Option<bool> _virtualHosted = new("--virtual-hosted") { Description = "Put the bucket's name before the host of --endpoint." };
    private readonly Option<bool> _vault = new("--vault") { Description = "Test the bucket as a vault instead. It needs Object Lock." };
    private readonly Option<int> _versions = new("--versions")
    {
        HelpName = "COUNT",
        Description = "How many versions of one object to write if the bucket has versioning.",
        DefaultValueFactory = _ => StoreCheck.DefaultVersions,
    };

    public Command Create()
    {
        var command = new Command("check", "Test whether an empty scratch bucket or container behaves as a region must. Needs no node, and cleans up.")
        {
            _bucket, _region, _endpoint, _owner, _container, _credentials, _role, _token, _sts, _virtualHosted, _vault, _versions,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private static Option<string> Text(string name, string value, string description) => new(name) { HelpName = value, Description = description };

    private static void Refuse(IEnumerable<string> failures)
    {
        if (string.Join(' ', failures) is { Length: > 0 } text)
            throw new CliException(ExitCode.Usage, text);
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellationToken)
    {
        var (printer, isJson) = (context.NewPrinter(), context.IsJson(parsed));
        var steps = new CheckSteps(context.Environment.Time, step =>
        {
            if (!isJson)
                printer.Line($"{(step.Failure is null ? "ok" : "FAILED"),-7}{step.Name,-13}{step.Milliseconds,6} ms  {step.Failure}".TrimEnd());
        });
        var (location, traits, warnings) = await CheckAsync(parsed, steps, cancellationToken).ConfigureAwait(false);
        var passed = steps.Results.All(step => step.Failure is null);
        if (isJson)
        {
            printer.Json(new { Location = location, Passed = passed, Steps = steps.Results, Traits = traits, Warnings = warnings });
        }
        else
        {
            if (traits.Count > 0)
                printer.Line($"Traits: {string.Join(", ", traits)}.");
            foreach (var warning in warnings)
                printer.Line($"Warning: {warning}");
            printer.Line(passed ? $"{location} passed. No check can show whether a server syncs to disk before it responds." : $"{location} did not pass.");
        }

        return (int)(passed ? ExitCode.Ok : ExitCode.Failed);
    }

    private async Task<Outcome> CheckAsync(ParseResult parsed, CheckSteps steps, CancellationToken cancellationToken)
    {
        Refuse(parsed.GetValue(_versions) < 1 ? ["--versions must be at least 1."] : []);
        var isForBucket = Array.Exists<Option>([_region, _endpoint, _owner, _role, _token, _sts, _virtualHosted, _vault], IsGiven);
        return (parsed.GetValue(_bucket), parsed.GetValue(_container)) switch
        {
            ({ } bucket, null) => await CheckBucketAsync(parsed, bucket, steps, cancellationToken).ConfigureAwait(false),
            (null, { } container) when !isForBucket => await CheckContainerAsync(parsed, container, steps, cancellationToken).ConfigureAwait(false),
            _ => throw new CliException(ExitCode.Usage, "Pass either --bucket or --container. A container takes no other option than --credential-file."),
        };

        bool IsGiven(Option option) => parsed.GetResult(option) is { Implicit: false };
    }

    private async Task<Outcome> CheckBucketAsync(ParseResult parsed, string bucket, CheckSteps steps, CancellationToken cancellationToken)
    {
        var options = new S3RegionStoreOptions
        {
            Bucket = bucket,
            Region = parsed.GetValue(_region),
            Endpoint = parsed.GetValue(_endpoint),
            VirtualHosted = parsed.GetValue(_virtualHosted),
            Owner = parsed.GetValue(_owner),
            CredentialFile = PathOf(parsed, _credentials),
            RoleArn = parsed.GetValue(_role),
            WebIdentityTokenFile = PathOf(parsed, _token),
            StsEndpoint = parsed.GetValue(_sts),
            NetworkTimeoutMilliseconds = TimeoutMilliseconds,
        };
        Refuse((options.CredentialFile ?? options.RoleArn) is null
            ? ["--bucket needs --credential-file or --role-arn."]
            : S3RegionStoreOptionsValidator.FailuresOf(options));
        if (parsed.GetValue(_vault))
        {
            using var vault = new S3VaultTraits(options, transport: null, TimeProvider.System);
            await new VaultCheck(vault, steps).RunAsync(cancellationToken).ConfigureAwait(false);
            return new Outcome(S3Location.AddressOf(options), [], []);
        }

        using var store = new S3RegionStore(options);
        await new StoreCheck(store, steps) { Versions = parsed.GetValue(_versions) }.RunAsync(cancellationToken).ConfigureAwait(false);
        string[] traits =
        [
            options.VirtualHosted || options.Endpoint is null ? "virtual-hosted URLs" : "path-style URLs",
            store.SendsBareETags ? "bare ETags" : "quoted ETags", store.HasVersioning ? "versioning" : "no versioning",
        ];
        return new Outcome(S3Location.AddressOf(options), steps.Results.Any(step => step is { Name: "probe", Failure: null }) ? traits : [], store.Warnings);
    }

    private async Task<Outcome> CheckContainerAsync(ParseResult parsed, string container, CheckSteps steps, CancellationToken cancellationToken)
    {
        var isUrl = container.Contains("://", StringComparison.Ordinal);
        var options = new AzureRegionStoreOptions
        {
            ContainerUri = isUrl ? container : null,
            Container = isUrl ? null : container,
            CredentialFile = PathOf(parsed, _credentials),
            NetworkTimeoutMilliseconds = TimeoutMilliseconds,
        };
        Refuse(AzureRegionStoreOptionsValidator.FailuresOf(options));
        using var store = new AzureRegionStore(options);
        await new StoreCheck(store, steps).RunAsync(cancellationToken).ConfigureAwait(false);
        return new Outcome(AzureContainer.AddressOf(options), [], ((ICloudRegionStore)store).Warnings);
    }

    private string? PathOf(ParseResult parsed, Option<string> option) =>
        parsed.GetValue(option) is { Length: > 0 } path ? Path.GetFullPath(path, context.Environment.Folder) : null;

    private sealed record Outcome(string Location, IReadOnlyList<string> Traits, IReadOnlyList<string> Warnings);
}
