using OrleansPim.Stores.S3;

namespace OrleansPim.Cli.Checking;

/// <summary>Tests an empty bucket for what a vault needs. One small file stays behind a delete marker, because Object Lock may retain it.</summary>
internal sealed class VaultCheck(S3VaultTraits bucket, CheckSteps steps)
{
    /// <summary>Runs all steps. If the bucket is not empty or not accessible, it writes nothing.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!await StepAsync("empty", EmptyAsync, cancellationToken).ConfigureAwait(false))
            return;
        await StepAsync("object lock", bucket.ObjectLockAsync, cancellationToken).ConfigureAwait(false);
        await StepAsync("create", bucket.CreateAsync, cancellationToken).ConfigureAwait(false);
        await StepAsync("range", bucket.RangeAsync, cancellationToken).ConfigureAwait(false);
        await StepAsync("hidden file", bucket.DeleteMarkerAsync, cancellationToken).ConfigureAwait(false);
    }

    private async Task<string?> EmptyAsync(CancellationToken cancellationToken) =>
        await bucket.IsEmptyAsync(cancellationToken).ConfigureAwait(false) ? null : CheckSteps.NotEmpty;

    private Task<bool> StepAsync(string name, Func<CancellationToken, Task<string?>> findDefect, CancellationToken cancellationToken) => steps.RunAsync(
        name,
        async token =>
        {
            if (await findDefect(token).ConfigureAwait(false) is { } defect)
                throw new CliException(ExitCode.Failed, defect);
        },
        cancellationToken);
}
