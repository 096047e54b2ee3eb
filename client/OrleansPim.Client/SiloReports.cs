using OrleansPim.Contracts.Silos;

namespace OrleansPim.Client;

/// <summary>Decides from the silos' reports through which silos a client sends no calls, and when it repeats its waiting calls.</summary>
/// <remarks>
/// A silo is excluded if (1) most of the others report it silent, until most report that it answers; or (2) it does not answer this client for the longest
/// time that any silo allows, while another does. The silos adapt their limit to the load, so a slow client excludes none for being slow. Silos are named
/// by the address at which they accept clients. Not thread-safe.
/// </remarks>
internal sealed class SiloReports
{
    /// <summary>For how many beats a silo is excluded that only this client could not reach.</summary>
    public const int UnreachableBeats = 300;

    /// <summary>The most beats between two probes of a silo that cannot report. A silo of version 0.6.0 logs each of them.</summary>
    public const int LongestPause = 600;

    private const int FirstPause = 10;

    private readonly Dictionary<SiloAddress, Entry> _silos = [];
    private bool _hasLoss;

    /// <summary>Counts a beat.</summary>
    /// <param name="listed">All silos that accept clients.</param>
    /// <param name="isBusy">Whether the client has made calls recently.</param>
    /// <returns>The silos that the caller must probe. A single silo has no substitute, and is not probed.</returns>
    public List<SiloAddress> Advance(HashSet<SiloAddress> listed, bool isBusy)
    {
        foreach (var gone in _silos.Keys.Except(listed).ToList())
            _silos.Remove(gone);
        var due = new List<SiloAddress>();
        foreach (var gateway in listed)
        {
            if (!_silos.TryGetValue(gateway, out var silo))
                _silos[gateway] = silo = new Entry();
            if (listed.Count > 1 && silo.Advance(isBusy))
                due.Add(gateway);
        }

        return due;
    }

    /// <summary>Records the result of a probe.</summary>
    /// <param name="gateway">The probed silo.</param>
    /// <param name="report">Its report; <see langword="null"/> if it is down, or of a version without reports.</param>
    public void Note(SiloAddress gateway, SiloReport? report)
    {
        if (!_silos.TryGetValue(gateway, out var silo))
            return;
        var before = silo.Report?.Answering ?? [];
        _hasLoss |= report is not null && (before.Except(report.Answering).Any() || report.Silent.Except(silo.Report?.Silent ?? []).Any());
        silo.Note(report);

        // A silo that is still starting accepts connections without answering, so the new member may be one that seemed unreachable.
        var hasJoined = before.Length > 0 && report?.Answering.Except(before).Any() == true;
        foreach (var excluded in _silos.Values.Where(other => hasJoined && other.IsExcluded))
            excluded.Exclude(beats: 0);
    }

    /// <summary>Whether a silo has stopped routing calls to another one since the last call. The calls that it has passed on there get no response.</summary>
    public bool TakeLoss() => Interlocked.Exchange(ref _hasLoss, false);

    /// <summary>Returns the excluded silos.</summary>
    public HashSet<SiloAddress> Judge()
    {
        var witnesses = _silos.Values.Where(silo => silo is { IsExcluded: false, Report: not null }).ToList();
        foreach (var silo in _silos.Values)
        {
            var isDoubtful = silo.IsExcluded || silo.Probes.Misses > 1 || witnesses.Exists(witness => witness.Report!.Silent.Length > 0);
            if (isDoubtful)
                Judge(silo, witnesses.FindAll(witness => witness != silo && !witness.IsExcluded));
        }

        return [.. _silos.Where(silo => silo.Value.IsExcluded).Select(silo => silo.Key)];
    }

    private static void Judge(Entry silo, List<Entry> others)
    {
        if (silo.IsExcluded)
        {
            // A restarted silo has another generation.
            var vouching = others.Count(other => other.Report!.Answering.Any(member => member.Endpoint.Equals(silo.Address?.Endpoint)));
            var isVouchedFor = silo.Address is null || 2 * vouching > others.Count;
            if (others.Count == 0 || (silo.Pause == 0 && isVouchedFor))
                silo.Admit();
            return;
        }

        // Two silos that cannot reach each other accuse each other.
        var accusing = others.Count(other => other.Report!.Silent.Any(member => member.Equals(silo.Address)));
        var isAccused = 2 * accusing > others.Count && (others.Count > 1 || silo.Probes.Misses > 1);
        var isUnreachable = silo.Probes.Misses > ProbeSchedule.MostMisses && others.Exists(other => other.Probes.Misses <= 1);
        if (isAccused || isUnreachable)
            silo.Exclude(isAccused ? 0 : UnreachableBeats);
    }

    private sealed class Entry
    {
        private int _nextPause = FirstPause;

        public ProbeSchedule Probes { get; private set; } = new();

        /// <summary>The address by which other silos know it.</summary>
        public SiloAddress? Address { get; private set; }

        public SiloReport? Report { get; private set; }

        public bool IsExcluded { get; private set; }

        /// <summary>The beats until it may be admitted, or is probed again.</summary>
        public int Pause { get; private set; }

        public bool Advance(bool isBusy)
        {
            Pause = Math.Max(0, Pause - 1);
            return !IsExcluded && Pause == 0 && Probes.Advance(isBusy);
        }

        public void Note(SiloReport? report)
        {
            if (IsExcluded)
                return;
            Probes.NoteAnswer();
            Report = report;
            Address = report?.Silo ?? Address;
            Pause = report is null ? _nextPause : 0;
            _nextPause = report is null ? Math.Min(2 * _nextPause, LongestPause) : FirstPause;
        }

        public void Exclude(int beats)
        {
            IsExcluded = true;
            Pause = beats;
            Report = null;
        }

        public void Admit()
        {
            IsExcluded = false;
            Pause = 0;
            Probes = new ProbeSchedule();
        }
    }
}
