using Azure.Core.Pipeline;
using Azure.Storage.Blobs;

namespace OrleansPim.Stores.Azure;

/// <summary>The client of one container, which is recreated when its credential file changes.</summary>
/// <remarks>
/// Thread-safe. The file is checked on access, so a region with an expired credential recovers at an inspection soon after the file is replaced.
/// An unusable file, such as a partial one or one for another container, is reported, and the previous credential stays in use.
/// </remarks>
internal sealed class RenewedContainer
{
    private readonly Lock _gate = new();
    private readonly AzureRegionStoreOptions _options;
    private readonly HttpPipelineTransport _transport;
    private readonly TimeProvider _time;
    private readonly int _retries;
    private string? _text;
    private long _lookedAt;
    private volatile BlobContainerClient _client;
    private volatile AzureCredentialState _state;

    /// <summary>Makes the client; sends nothing.</summary>
    /// <param name="options">Checked options.</param>
    /// <param name="transport">Sends requests.</param>
    /// <param name="time">The clock.</param>
    /// <param name="retries">How often the client repeats a request; a region's never does.</param>
    /// <exception cref="InvalidOperationException">The file cannot be read, or holds no credential.</exception>
    public RenewedContainer(AzureRegionStoreOptions options, HttpPipelineTransport transport, TimeProvider time, int retries = 0)
    {
        (_options, _transport, _time, _lookedAt, _retries) = (options, transport, time, time.GetTimestamp(), retries);
        _text = string.IsNullOrEmpty(options.CredentialFile) ? null : AzureCredentialFile.Read(options.CredentialFile);
        _client = Open(_text);
        _state = AzureCredentialState.Of(_client);
    }

    /// <summary>The current client.</summary>
    public BlobContainerClient Client
    {
        get
        {
            Look();
            return _client;
        }
    }

    /// <summary>The state and expiry of the current credential.</summary>
    public AzureCredentialState State
    {
        get
        {
            Look();
            return _state;
        }
    }

    private void Look()
    {
        if (_text is null || _time.GetElapsedTime(Interlocked.Read(ref _lookedAt)) < AzureLimits.CredentialLook || !_gate.TryEnter())
            return;
        try
        {
            Interlocked.Exchange(ref _lookedAt, _time.GetTimestamp());
            var text = AzureCredentialFile.Read(_options.CredentialFile!);
            if (text == _text)
                _state = _state with { Failure = null };
            else
                Renew(text);
        }
        catch (InvalidOperationException failure)
        {
            _state = _state with { Failure = failure.Message };
        }
        finally
        {
            _gate.Exit();
        }
    }

    private void Renew(string text)
    {
        if (AzureContainer.FailureOf(AzureCredentialFile.Resolve(_options, text)) is { } failure)
            throw new InvalidOperationException($"CredentialFile has invalid contents. {failure}");
        var next = Open(text);
        if (AddressOf(next) != AddressOf(_client))
            throw new InvalidOperationException("CredentialFile now names a different container, which would be a different region. The file is ignored.");
        (_text, _state, _client) = (text, AzureCredentialState.Of(next), next);
    }

    private BlobContainerClient Open(string? text) =>
        AzureContainer.Open(text is null ? _options : AzureCredentialFile.Resolve(_options, text), _transport, _retries);

    private static string AddressOf(BlobContainerClient container) => new UriBuilder(container.Uri) { Query = "" }.Uri.AbsoluteUri;
}
