using System.Net;
using OrleansPim.Client;
using OrleansPim.Contracts.Silos;

namespace OrleansPim.Tests.Silo.Cluster;

/// <summary>Goal: a client avoids the silos that cannot serve it, and no others. Method: reports that the test makes up, beat by beat.</summary>
public sealed class SiloReportsTests
{
    private readonly SiloReports _reports = new();

    // For each silo, the silos that it finds silent. A silo that is missing here does not answer the client.
    private readonly Dictionary<int, int[]> _views = new() { [0] = [], [1] = [], [2] = [] };
    private int[] _members = [0, 1, 2];
    private int _listed = 3;

    [Fact]
    public void Hung_silo_is_excluded_once_both_others_report_it_and_stays_so_after_its_eviction()
    {
        Beat();
        _views.Remove(2);
        _views[0] = [2];
        Assert.Empty(Beat());
        Assert.True(_reports.TakeLoss());
        Assert.Empty(Beat());
        Assert.False(_reports.TakeLoss());

        _views[1] = [2];
        Assert.Equal([2], Beat());
        Assert.True(_reports.TakeLoss());

        (_members, _views[0], _views[1]) = ([0, 1], [], []);
        Assert.Equal([2], Beat(SiloReports.LongestPause));
        (_members, _views[2]) = ([0, 1, 2], []);
        Assert.Empty(Beat());
    }

    [Fact]
    public void Isolated_silo_is_excluded_and_its_accusations_exclude_nobody()
    {
        _views[2] = [0, 1];
        Assert.Empty(Beat(5));
        (_views[0], _views[1]) = ([2], [2]);
        Assert.Equal([2], Beat(5));
    }

    [Fact]
    public void Silos_that_are_judged_after_an_excluded_one_stay()
    {
        (_views[1], _views[2]) = ([0], [0]);

        Assert.Equal([0], Beat());
    }

    [Fact]
    public void Of_two_silos_one_is_excluded_only_if_the_client_misses_it_too()
    {
        (_listed, _members, _views[0], _views[1]) = (2, [0, 1], [1], [0]);
        Assert.Empty(Beat(5));
        _views.Remove(1);
        Assert.Equal([1], Beat(2));
    }

    [Fact]
    public void Silo_that_only_the_client_cannot_reach_stays_connected()
    {
        Beat();
        _views.Remove(2);

        Assert.Empty(Beat(2 * ProbeSchedule.MostMisses));
    }

    [Fact]
    public void Silo_of_a_version_that_never_answers_a_probe_is_not_excluded()
    {
        _views.Remove(2);

        Assert.All(Enumerable.Range(0, SiloReports.LongestPause), _ => Assert.Empty(Beat()));
    }

    [Fact]
    public void Client_that_reaches_no_silo_excludes_none()
    {
        Beat();
        _views.Clear();
        Assert.Empty(Beat(2 * ProbeSchedule.MostMisses));
    }

    [Fact]
    public void Silo_without_reports_is_used_and_rarely_probed()
    {
        var probes = 0;
        for (var beat = 0; beat < 2 * SiloReports.LongestPause; beat++)
        {
            foreach (var gateway in _reports.Advance([GatewayOf(0), GatewayOf(1)], isBusy: true))
            {
                _reports.Note(gateway, report: null);
                probes++;
            }

            Assert.Empty(_reports.Judge());
        }

        Assert.InRange(probes, 2, 16);
    }

    private static SiloAddress SiloOf(int index) => SiloAddress.New(IPAddress.Loopback, 11_110 + index, 1);

    private static SiloAddress GatewayOf(int index) => SiloAddress.New(IPAddress.Loopback, 30_000 + index, 0);

    // Returns the excluded silos.
    private List<int> Beat(int beats = 1)
    {
        HashSet<SiloAddress> excluded = [];
        for (var beat = 0; beat < beats; beat++)
        {
            var due = _reports.Advance([.. Enumerable.Range(0, _listed).Select(GatewayOf)], isBusy: true);
            foreach (var (index, silent) in _views.Where(view => due.Contains(GatewayOf(view.Key))))
            {
                var report = new SiloReport(SiloOf(index), GatewayOf(index), [.. _members.Except(silent).Select(SiloOf)], [.. silent.Select(SiloOf)], 1);
                _reports.Note(GatewayOf(index), report);
            }

            excluded = _reports.Judge();
        }

        return [.. Enumerable.Range(0, _listed).Where(index => excluded.Contains(GatewayOf(index)))];
    }
}
