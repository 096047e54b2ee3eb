using System.Text.Json;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Monitoring.Capacity;

/// <summary>Keeps a week of hourly samples per storage location. A file in the data folder preserves them across restarts.</summary>
/// <remarks>Not thread-safe. Losing the file only resets the forecast.</remarks>
internal sealed partial class GrowthHistory
{
    /// <summary>The retention period. A week covers both workdays and the weekend.</summary>
    public static readonly TimeSpan Length = TimeSpan.FromDays(7);

    private static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private readonly string? _path;
    private readonly ILogger _logger;
    private readonly Dictionary<string, List<RoomSample>> _places;

    /// <summary>Loads the saved samples.</summary>
    /// <param name="path">The file; <see langword="null"/> for a process without a folder.</param>
    /// <param name="logger">Logs failures to read or write the file.</param>
    public GrowthHistory(string? path, ILogger logger)
    {
        (_path, _logger) = (path, logger);
        _places = Read();
    }

    /// <summary>Takes a sample, if it is time for one.</summary>
    /// <returns>The location's oldest retained sample.</returns>
    public RoomSample Add(string place, RoomSample sample)
    {
        var samples = _places.GetValueOrDefault(place) ?? (_places[place] = []);

        // Samples in the future come from a wrong clock.
        samples.RemoveAll(one => one is null || one.At > sample.At || sample.At - one.At > Length);
        if (samples.Count > 0 && sample.At - samples[^1].At < Interval)
            return samples[0];
        samples.Add(sample);
        if (samples.Count > 1)
            Write();
        return samples[0];
    }

    private Dictionary<string, List<RoomSample>> Read()
    {
        try
        {
            return (File.Exists(_path) ? JsonSerializer.Deserialize<Dictionary<string, List<RoomSample>>>(File.ReadAllBytes(_path), JsonSerializerOptions.Web) : null) ?? [];
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or JsonException)
        {
            LogForgets(_logger, _path, exception.Message);
            return [];
        }
    }

    private void Write()
    {
        if (_path is null)
            return;
        try
        {
            AtomicFile.Replace(_path, JsonSerializer.SerializeToUtf8Bytes(_places, JsonSerializerOptions.Web));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogForgets(_logger, _path, exception.Message);
        }
    }

    [LoggerMessage(5520, LogLevel.Warning, "{Path} cannot be used, so the capacity forecast is reset at each restart. {Reason}")]
    private static partial void LogForgets(ILogger logger, string? path, string reason);
}
