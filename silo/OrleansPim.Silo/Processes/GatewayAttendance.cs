using OrleansPim.Client.Administration;

namespace OrleansPim.Silo.Processes;

/// <summary>Tracks the expected gateways to detect missing ones, even after the process list has dropped them or was reset.</summary>
/// <remarks>Not thread-safe. There is no durable list of gateways, so a silo can report only those that it has seen since its start.</remarks>
internal sealed class GatewayAttendance
{
    private static readonly TimeSpan MaximumSilence = TimeSpan.FromSeconds(ProcessFigures.MaximumSilence);

    private readonly Dictionary<ProcessNote, Entry> _gateways = [];

    /// <summary>Updates the state from the current process list.</summary>
    public GatewaysReport Hear(IReadOnlyList<ProcessSighting> sightings, DateTimeOffset now)
    {
        var listed = sightings.Where(one => one.Process.SaysGoodbye).ToDictionary(one => one.Process);
        foreach (var (note, sighting) in listed)
            Hear(note, sighting, now);

        // A reset list refills within seconds. Absence counts from its first observation, so time in which the list was unreadable does not count.
        foreach (var entry in _gateways.Where(one => !listed.ContainsKey(one.Key)).Select(one => one.Value))
            entry.IsMissing |= now - (entry.UnlistedSince ??= now) > MaximumSilence;
        Replace();
        return new GatewaysReport(
            _gateways.Values.Count(entry => !entry.IsMissing),
            [.. _gateways.Where(one => one.Value.IsMissing).OrderBy(one => one.Value.HeardAt).Select(one => new MissingGateway(one.Key.Host, one.Key.Phones ?? "?", one.Value.HeardAt))]);
    }

    private void Hear(ProcessNote note, ProcessSighting sighting, DateTimeOffset now)
    {
        if (sighting.HasEnded)
        {
            // A graceful shutdown is deliberate, so the remaining gateways become the expected set.
            if (_gateways.Remove(note))
                Forget(_gateways.Where(one => one.Value.IsMissing).Select(one => one.Key));
            return;
        }

        var isSilent = sighting.Silence > MaximumSilence;
        if (!isSilent && _gateways.Count < ProcessListGrain.MaximumCount)
            _gateways.TryAdd(note, new Entry());
        if (_gateways.TryGetValue(note, out var entry))
            (entry.HeardAt, entry.IsMissing, entry.UnlistedSince) = (now - sighting.Silence, isSilent, null);
    }

    // A gateway that started after another went silent replaces it, even if it has since died too. So a crash loop counts as one missing gateway.
    private void Replace()
    {
        foreach (var (note, missing) in _gateways.Where(one => one.Value.IsMissing).OrderBy(one => one.Value.HeardAt).ToList())
        {
            var heir = _gateways.Where(one => !one.Value.IsHeir && one.Value.HeardAt > missing.HeardAt && (one.Key.StartedAt > missing.HeardAt || IsAtPlaceOf(one.Key, note)))
                .OrderBy(one => one.Key.StartedAt).Select(one => one.Value).FirstOrDefault();
            if (heir is not null)
                heir.IsHeir = _gateways.Remove(note);
        }
    }

    // This comparison does not depend on the machines' clocks.
    private static bool IsAtPlaceOf(ProcessNote one, ProcessNote other) => one.Host == other.Host && one.Phones == other.Phones;

    private void Forget(IEnumerable<ProcessNote> notes)
    {
        foreach (var note in notes.ToList())
            _gateways.Remove(note);
    }

    private sealed class Entry
    {
        public DateTimeOffset HeardAt { get; set; }

        public DateTimeOffset? UnlistedSince { get; set; }

        public bool IsMissing { get; set; }

        public bool IsHeir { get; set; }
    }
}
