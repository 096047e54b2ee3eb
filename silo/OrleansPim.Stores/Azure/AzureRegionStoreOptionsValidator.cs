using Microsoft.Extensions.Options;

namespace OrleansPim.Stores.Azure;

/// <summary>Validates the options when the host starts. Its messages never include a value, which may be a secret.</summary>
public sealed class AzureRegionStoreOptionsValidator : IValidateOptions<AzureRegionStoreOptions>
{
    private const int ShortestTimeoutMilliseconds = 100;
    private const int LongestTimeoutMilliseconds = 60_000;

    /// <inheritdoc/>
    public ValidateOptionsResult Validate(string? name, AzureRegionStoreOptions options)
    {
        var failures = FailuresOf(options).ToList();
        return failures.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(failures);
    }

    /// <summary>Returns the validation errors. Each begins with the name of a setting.</summary>
    public static IEnumerable<string> FailuresOf(AzureRegionStoreOptions options)
    {
        var hasUri = !string.IsNullOrEmpty(options.ContainerUri);
        if (!string.IsNullOrEmpty(options.CredentialFile))
        {
            if (FailureOfFile(options) is { } unusable)
                yield return unusable;
        }
        else if (hasUri == !string.IsNullOrEmpty(options.ConnectionString))
            yield return "ContainerUri or ConnectionString is required, but not both.";
        else if (hasUri && !string.IsNullOrEmpty(options.Container))
            yield return "Container applies only to ConnectionString; ContainerUri names the container in its path.";
        else if (AzureContainer.FailureOf(options) is { } failure)
            yield return failure;
        if (!string.IsNullOrEmpty(options.ClientId) && !Guid.TryParse(options.ClientId, out _))
            yield return "ClientId must be the client id of a managed identity.";
        if (options.NetworkTimeoutMilliseconds is < ShortestTimeoutMilliseconds or > LongestTimeoutMilliseconds)
            yield return $"NetworkTimeoutMilliseconds must be {ShortestTimeoutMilliseconds} to {LongestTimeoutMilliseconds}.";
    }

    private static string? FailureOfFile(AzureRegionStoreOptions options)
    {
        if (!string.IsNullOrEmpty(options.ConnectionString))
            return "CredentialFile replaces ConnectionString. Set only one of them.";
        try
        {
            return FailuresOf(AzureCredentialFile.Resolve(options)).FirstOrDefault() is { } failure ? $"CredentialFile has invalid contents. {failure}" : null;
        }
        catch (InvalidOperationException failure)
        {
            return failure.Message;
        }
    }
}
