using System.Text.Json;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Vault;

/// <summary>Polls a cluster's vault process for its health findings, so that the silos report them, and also its silence.</summary>
/// <remarks>
/// It reads only routes without a token, so a silo needs none of the vault's credentials. Thread-safe.
/// </remarks>
internal sealed partial class VaultContact(Uri vault, TimeProvider time, ILogger<VaultContact> logger) : IPeriodicJob, IDisposable
{
    /// <summary>How long an answer may take.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>The route of every process that returns its health findings, without a token.</summary>
    public const string FindingsRoute = "/health/findings";

    private const int MaximumAnswer = 4 << 20;
    private const int MaximumFindings = 100;

    private static readonly JsonSerializerOptions Strict = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private readonly HttpClient _http = new(new NodeHandler(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false }))
    {
        Timeout = Patience,
        MaxResponseContentBufferSize = MaximumAnswer,
    };

    private readonly DateTimeOffset _startedAt = time.GetUtcNow();
    private volatile VaultAnswer _last = new(new VaultContactReport(vault.ToString(), null, 0, new VaultOptions().Interval.TotalSeconds, null));

    /// <inheritdoc cref="VaultAnswer.Script"/>
    public string? Script { get; init; }

    /// <summary>The last answer, with its ages as of now.</summary>
    public VaultAnswer Answer
    {
        get
        {
            var (last, now) = (_last, time.GetUtcNow());
            return last with
            {
                Report = last.Report with { SecondsBehind = (now - (last.Report.CompleteAt ?? _startedAt)).TotalSeconds },
                SilentFor = now - (last.At ?? _startedAt),
                Script = Script,
            };
        }
    }

    public TimeSpan Period => TimeSpan.FromSeconds(5);

    public bool RunsAtStart => true;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var before = _last.Report.Silence;
        try
        {
            _last = await AskAsync(cancellationToken);
        }
        catch (Exception exception) when (exception is not OperationCanceledException || !cancellationToken.IsCancellationRequested)
        {
            // A response that cannot be read counts as no response.
            var silence = exception is OperationCanceledException ? $"No response within {Patience.TotalSeconds:0} s." : exception.Message;
            _last = _last with { Report = _last.Report with { Silence = silence } };
        }

        if (_last.Report.Silence is { } reason && reason != before)
            LogSilent(vault, reason);
    }

    /// <summary>Asks which blob format the process reads.</summary>
    /// <returns>0 from releases before 0.3.0; <see langword="null"/> if it does not answer.</returns>
    public async Task<int?> AskBlobFormatAsync(CancellationToken cancellationToken) =>
        await TryGetAsync("/metrics", cancellationToken) is { } figures ? (int)(BackupFacts.Find(figures, "pim_blob_format") ?? 0) : null;

    /// <summary>Reads the <see cref="VaultMarkMessage"/>.</summary>
    /// <returns><see langword="null"/> if the process does not answer, which <see cref="RunAsync"/> reports, or is older than 0.8.0.</returns>
    public async Task<string?> TryGetMarksAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await _http.GetStringAsync(new Uri(vault, VaultMarkMessage.Route), cancellationToken);
        }
        catch (Exception exception) when (exception is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }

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

    private async Task<VaultAnswer> AskAsync(CancellationToken cancellationToken)
    {
        var metrics = await _http.GetStringAsync(new Uri(vault, "/metrics"), cancellationToken);
        var (facts, isReady, now) = (BackupFacts.Parse(metrics), BackupFacts.Find(metrics, "pim_ready") != 0, time.GetUtcNow());
        if (facts is null && isReady)
            throw new InvalidDataException("It responds but reports no vault status: it is waiting for its regions or has no vault.");
        var findings = await _http.GetFromJsonAsync<List<HealthFinding>>(new Uri(vault, FindingsRoute), Strict, cancellationToken)
            ?? throw new InvalidDataException("Its list of findings is missing.");
        if (findings.Exists(finding => finding is null))
            throw new InvalidDataException("Its list of findings is malformed.");
        var report = _last.Report with { Silence = null, Locked = BackupFacts.Find(metrics, "pim_vault_locked") is { } locked ? locked > 0 : null };
        if (facts is not null)
        {
            // After its restart, the process knows less than this silo has heard before.
            var completeAt = facts.HasCompleted ? now - facts.Behind : report.CompleteAt;
            report = report with { CompleteAt = completeAt, SecondsOfInterval = facts.Interval.TotalSeconds };
        }

        return new VaultAnswer(report)
        {
            At = now,
            Findings = [.. findings.Take(MaximumFindings)],
            Facts = facts,
        };
    }

    [LoggerMessage(5321, LogLevel.Warning, "The vault process at {Vault} does not report the vault's status. {Reason}")]
    private partial void LogSilent(Uri vault, string reason);
}

/// <summary>What a silo last heard from its cluster's vault process.</summary>
/// <param name="Report">The state of the contact.</param>
internal sealed record VaultAnswer(VaultContactReport Report)
{
    /// <summary>What operators run instead of <c>pim</c>, because the process takes no token at its URL; otherwise <see langword="null"/>.</summary>
    public string? Script { get; init; }

    /// <summary>When the process last answered; <see langword="null"/> if it never has.</summary>
    public DateTimeOffset? At { get; init; }

    /// <summary>The time since then, or else since the silo started.</summary>
    public TimeSpan SilentFor { get; init; }

    /// <summary>The lag of the subscribers who have no photos waiting.</summary>
    /// <remarks>While photos keep the process's first backup incomplete, the report's lag and the photos' delay count from different times.</remarks>
    public TimeSpan BehindWithoutPhotos => Facts is { HasCompleted: false, PhotoDelay.Ticks: > 0 } facts
        ? facts.BehindWithoutPhotos + SilentFor
        : TimeSpan.FromSeconds(Report.SecondsBehind) - (Facts?.PhotoDelay ?? TimeSpan.Zero);

    /// <summary>The process's findings at its last answer.</summary>
    public IReadOnlyList<HealthFinding> Findings { get; init; } = [];

    /// <summary>The vault's facts in its metrics.</summary>
    public BackupFacts? Facts { get; init; }
}
