using Microsoft.Extensions.Options;
using OrleansPim.Stores.Azure;
using OrleansPim.Vault.Recovery;

namespace OrleansPim.Silo.Settings;

/// <summary>Checks where a vault is to lie: one place, and one that can be reached.</summary>
internal sealed class VaultPlaceValidator : IValidateOptions<VaultOptions>
{
    /// <inheritdoc/>
    public ValidateOptionsResult Validate(string? name, VaultOptions options)
    {
        var failures = new List<string>();
        if (options.Azure is { } azure)
            failures.AddRange(AzureRegionStoreOptionsValidator.FailuresOf(azure).Select(failure => $"{VaultOptions.Section}:Azure:{failure}"));
        if (options.S3 is { } s3)
            failures.AddRange(s3.Failures().Select(failure => $"{VaultOptions.Section}:S3:{failure}"));
        if (new[] { options.Path.Length > 0, options.Azure is not null, options.S3 is not null }.Count(isSet => isSet) > 1)
            failures.Add($"{VaultOptions.Section} must name one storage location: Path, Azure or S3.");
        if (options.VerificationInterval is { TotalHours: < 1 } or { TotalDays: > 366 })
            failures.Add($"{VaultOptions.Section}:VerificationInterval must be 01:00:00 to 366.00:00:00.");
        if (options.RestoreTestReadsPerDay < 1_000)
            failures.Add($"{VaultOptions.Section}:RestoreTestReadsPerDay must be 1000 or more.");
        failures.AddRange(options.RecoveryKeys.Select((key, index) => (key, index)).Where(one => RecoveryKey.TryParse(one.key) is null)
            .Select(one => $"{VaultOptions.Section}:RecoveryKeys:{one.index} is not a recovery key: a key has eight groups of five digits and letters, "
                + $"40 in all and no U, and this text has {one.key.Count(char.IsAsciiLetterOrDigit)}. It is truncated or mistyped. Nothing was changed."));
        return failures.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(failures);
    }
}
