using System.Globalization;

namespace OrleansPim.Silo.Settings.Certificates;

/// <summary>A certificate that is reloaded when its files change, so that a renewal needs no restart.</summary>
/// <remarks>Concurrent reads are safe; reloads must not overlap.</remarks>
internal sealed partial class LiveCertificate
{
    private readonly CertificateUse _use;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile LoadedCertificate _current;
    private volatile string? _failure;
    private string _used;
    private string? _refused;
    private bool _isWarned;

    /// <summary>Reads the certificate for the first time.</summary>
    /// <param name="use">What it is for, and its files.</param>
    /// <param name="time">The clock for expiry checks.</param>
    /// <param name="logger">Logs renewals and problems.</param>
    /// <exception cref="CertificateException">It cannot be used.</exception>
    public LiveCertificate(CertificateUse use, TimeProvider time, ILogger<LiveCertificate> logger)
    {
        (_use, _time, _logger) = (use, time, logger);
        var files = CertificateFiles.Read(use.Files);
        (_current, _used) = (files.Load(), files.Fingerprint);
        Warn();
    }

    /// <summary>What it is for.</summary>
    public string Purpose => _use.Purpose;

    /// <summary>The newest usable certificate.</summary>
    public LoadedCertificate Current => _current;

    /// <summary>A warning about expiry or a failed reload; <see langword="null"/> if there is none.</summary>
    public string? Trouble
    {
        get
        {
            var (current, now) = (_current, _time.GetUtcNow());
            if (_failure is { } failure)
                return $"The new certificate of {_use.Setting} is not used. {failure}";
            if (!current.EndsSoon(now))
                return null;
            var when = current.EndsAt.ToString("yyyy-MM-dd HH:mm", CultureInfo.InvariantCulture);
            return current.EndsAt > now
                ? $"The certificate of {_use.Setting} expires on {when} UTC."
                : $"The certificate of {_use.Setting} expired on {when} UTC: peers that validate it refuse the connection.";
        }
    }

    /// <summary>Reads the files again, and uses them if they changed.</summary>
    public void Look()
    {
        var seen = "";
        try
        {
            var files = CertificateFiles.Read(_use.Files);
            seen = files.Fingerprint;
            if (seen != _used)
                Use(files);
            else
                _failure = _refused = null;
        }
        catch (CertificateException exception)
        {
            Refuse(seen, exception.Message);
        }

        Warn();
    }

    private void Use(CertificateFiles files)
    {
        var next = files.Load();
        if (next.EndsAt <= _time.GetUtcNow() && _current.EndsAt > next.EndsAt)
            throw new CertificateException($"{_use.Files.Path} has already expired.");
        (_current, _used, _failure, _refused) = (next, files.Fingerprint, null, null);
        LogRenewed(_use.Setting, next.EndsAt);
    }

    // Certificate and key are separate files, and may be read in the middle of an update. So a failure is reported only if the next check repeats it.
    private void Refuse(string seen, string reason)
    {
        if (_refused == seen && _failure != reason)
            LogRefused(_use.Setting, _failure = reason, _current.EndsAt);
        _refused = seen;
    }

    private void Warn()
    {
        var endsSoon = _current.EndsSoon(_time.GetUtcNow());
        if (endsSoon && !_isWarned)
            LogEnds(_use.Setting, _current.EndsAt);
        _isWarned = endsSoon;
    }

    [LoggerMessage(5050, LogLevel.Information, "The new certificate of {Setting} is in use. It expires on {EndsAt:u}.")]
    private partial void LogRenewed(string setting, DateTimeOffset endsAt);

    [LoggerMessage(5051, LogLevel.Error, "The new certificate of {Setting} is not used. {Reason} The old one is used until it expires on {EndsAt:u}.")]
    private partial void LogRefused(string setting, string reason, DateTimeOffset endsAt);

    [LoggerMessage(5052, LogLevel.Error, "The certificate of {Setting} expires on {EndsAt:u}. Replace its file: "
        + "the new certificate is loaded without a restart.")]
    private partial void LogEnds(string setting, DateTimeOffset endsAt);
}
