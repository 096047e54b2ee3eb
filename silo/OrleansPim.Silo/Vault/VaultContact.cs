using System.Globalization;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Vault;

/// <summary>Asks the vault's process of a cluster, again and again, how far the vault is behind, so that its silence is seen where people look.</summary>
/// <remarks>
/// It reads what the process shows to everybody who measures it: a silo needs no credential for it, and gets none of the vault's. Thread-safe.
/// </remarks>
internal sealed partial class VaultContact(Uri vault, TimeProvider time, ILogger<VaultContact> logger) : IPeriodicJob, IDisposable
{
    /// <summary>How long an answer may take.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private const int MaximumAnswer = 4 << 20;
    private const string Behind = "pim_vault_behind_seconds";
    private const string RunInterval = "pim_vault_interval_seconds";
    private const string Locked = "pim_vault_locked";
    private const string Ready = "pim_ready";
    private const string BlobFormat = "pim_blob_format";

    // The gravest first.
    private static readonly (string Figure, string Alert, string Trouble)[] Troubles =
    [
        ("pim_vault_forks", "PimVaultForked", "Some ledgers have diverged from the backup."),
        ("pim_vault_differing", "PimVaultDiffers", "For some subscribers, a restore would not match the regions."),
        ("pim_vault_gone", "PimVaultGone", "Its storage location is empty or missing: its disk may not be mounted."),
        ("pim_vault_failing", "PimVaultFailing", "Its last backup run failed."),
        ("pim_room_short", "PimRoomShort", "It is running out of space."),
    ];

    private readonly HttpClient _http = new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false })
    {
        Timeout = Patience,
        MaxResponseContentBufferSize = MaximumAnswer,
    };

    private readonly DateTimeOffset _startedAt = time.GetUtcNow();
    private volatile Answer _last = new(CompleteAt: null, Interval: new VaultOptions().Interval, Silence: null);

    /// <summary>How the vault is, as far as this process knows.</summary>
    public VaultContactReport Report
    {
        get
        {
            var last = _last;
            return new VaultContactReport(
                vault.ToString(), last.CompleteAt, (time.GetUtcNow() - (last.CompleteAt ?? _startedAt)).TotalSeconds, last.Interval.TotalSeconds, last.Silence)
            {
                Trouble = last.Trouble,
                Alert = last.Alert,
                Locked = last.IsLocked,
            };
        }
    }

    public TimeSpan Period => TimeSpan.FromSeconds(5);

    public bool RunsAtStart => true;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var before = _last.Silence;
        try
        {
            _last = Read(await _http.GetStringAsync(new Uri(vault, "/metrics"), cancellationToken));
        }
        catch (Exception exception) when (exception is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            // A response that cannot be read counts as no response.
            var silence = exception is OperationCanceledException ? $"No response within {Patience.TotalSeconds:0} s." : exception.Message;
            _last = new Answer(_last.CompleteAt, _last.Interval, silence);
        }

        if (_last.Silence is { } reason && reason != before)
            LogSilent(vault, reason);
    }

    /// <summary>Asks which blob format the process reads.</summary>
    /// <returns>0 from releases before 0.3.0; <see langword="null"/> if it does not answer.</returns>
    public async Task<int?> AskBlobFormatAsync(CancellationToken cancellationToken) =>
        await TryGetAsync("/metrics", cancellationToken) is { } figures ? (int)(Find(figures, BlobFormat) ?? 0) : null;

    /// <summary>Reads a route that needs no token.</summary>
    /// <returns><see langword="null"/> if the process does not answer, or lacks the route.</returns>
    public async Task<string?> TryGetAsync(string route, CancellationToken cancellationToken)
    {
        try
        {
            return await _http.GetStringAsync(new Uri(vault, route), cancellationToken);
        }
        catch (Exception exception) when (exception is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            LogSilent(vault, exception.Message);
            return null;
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _http.Dispose();

    private Answer Read(string figures)
    {
        var known = Find(figures, Behind) is { } behind && Find(figures, RunInterval) is { } interval
            ? new Answer(time.GetUtcNow() - TimeSpan.FromSeconds(behind), TimeSpan.FromSeconds(interval), Silence: null)
            : null;
        if (Find(figures, Ready) == 0)
            return (known ?? _last) with { Silence = null, Alert = "PimNotReady", Trouble = "Its process is up but cannot read the regions or is starting." };
        if (known is null)
            return _last with
            {
                Silence = "It responds but reports no vault status: it is waiting for its regions or has no vault.",
                Alert = null,
                Trouble = null,
            };
        var (_, alert, trouble) = Array.Find(Troubles, one => Find(figures, one.Figure) > 0);
        return known with { Alert = alert, Trouble = trouble, IsLocked = Find(figures, Locked) is { } locked ? locked > 0 : null };
    }

    // One sample stands on a line: its name, labels if it has any, its value, and perhaps a time.
    private static double? Find(string figures, string name)
    {
        foreach (var line in figures.AsSpan().EnumerateLines())
        {
            if (!line.StartsWith(name, StringComparison.Ordinal) || line.Length == name.Length || line[name.Length] is not (' ' or '{'))
                continue;
            var value = line[(line.LastIndexOf('}') is var end and >= 0 ? end + 1 : name.Length)..].Trim();
            value = value.IndexOf(' ') is var space and >= 0 ? value[..space] : value;
            return double.TryParse(value, NumberStyles.Float, CultureInfo.InvariantCulture, out var number) && number is >= 0 and < int.MaxValue ? number : null;
        }

        return null;
    }

    [LoggerMessage(5321, LogLevel.Warning, "The vault process at {Vault} does not report the vault's status. {Reason}")]
    private partial void LogSilent(Uri vault, string reason);

    private sealed record Answer(
        DateTimeOffset? CompleteAt, TimeSpan Interval, string? Silence, string? Alert = null, string? Trouble = null, bool? IsLocked = null);
}
