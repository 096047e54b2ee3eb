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

    public Command Create()
    {
        var command = new Command("check", "Test whether an empty scratch bucket or container behaves as a region must. Needs no node, and cleans up.")
        {
            _bucket, _region, _endpoint, _owner, _container, _credentials,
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
        var (store, location) = Open(parsed);
        using var connections = store as IDisposable;
        var check = new StoreCheck(store, context.Environment.Time, step =>
        {
            if (!isJson)
                printer.Line($"{(step.Failure is null ? "ok" : "FAILED"),-7}{step.Name,-13}{step.Milliseconds,6} ms  {step.Failure}".TrimEnd());
        });
        var steps = await check.RunAsync(cancellationToken).ConfigureAwait(false);
        var passed = steps.All(step => step.Failure is null);
        if (isJson)
        {
            printer.Json(new { Location = location, Passed = passed, Steps = steps, store.Warnings });
        }
        else
        {
            foreach (var warning in store.Warnings)
                printer.Line($"Warning: {warning}");
            printer.Line(passed ? $"{location} passed. No check can show whether a server syncs to disk before it responds." : $"{location} did not pass.");
        }

        return (int)(passed ? ExitCode.Ok : ExitCode.Failed);
    }

    private (ICloudRegionStore Store, string Location) Open(ParseResult parsed)
    {
        var file = parsed.GetValue(_credentials) is { Length: > 0 } path ? Path.GetFullPath(path, context.Environment.Folder) : null;
        var s3 = new S3RegionStoreOptions
        {
            Region = parsed.GetValue(_region),
            Endpoint = parsed.GetValue(_endpoint),
            Owner = parsed.GetValue(_owner),
            CredentialFile = file,
            NetworkTimeoutMilliseconds = TimeoutMilliseconds,
        };
        switch (parsed.GetValue(_bucket), parsed.GetValue(_container))
        {
            case ({ } bucket, null):
                s3.Bucket = bucket;
                Refuse(file is null ? ["--bucket needs --credential-file."] : S3RegionStoreOptionsValidator.FailuresOf(s3));
                return (new S3RegionStore(s3), S3Location.AddressOf(s3));
            case (null, { } container) when (s3.Region ?? s3.Endpoint ?? s3.Owner) is null:
                var isUrl = container.Contains("://", StringComparison.Ordinal);
                var azure = new AzureRegionStoreOptions
                {
                    ContainerUri = isUrl ? container : null,
                    Container = isUrl ? null : container,
                    CredentialFile = file,
                    NetworkTimeoutMilliseconds = TimeoutMilliseconds,
                };
                Refuse(AzureRegionStoreOptionsValidator.FailuresOf(azure));
                return (new AzureRegionStore(azure), AzureContainer.AddressOf(azure));
            default:
                throw new CliException(ExitCode.Usage, "Pass either --bucket or --container. --region, --endpoint and --owner apply only to a bucket.");
        }
    }
}
