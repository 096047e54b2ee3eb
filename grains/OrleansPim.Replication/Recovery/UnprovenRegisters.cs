using System.Collections.Concurrent;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Seals;

namespace OrleansPim.Replication.Recovery;

/// <summary>Registers that a recovery postpones, because one of their records is sealed with an integrity key that this process lacks.</summary>
/// <remarks>
/// A few such records may be forged by an attacker in one region, and must not block the recovery. If most registers have one, this process has the wrong
/// key. The two cases can be distinguished only after all registers were examined. Thread-safe.
/// </remarks>
internal sealed class UnprovenRegisters
{
    private readonly ConcurrentDictionary<RegisterName, (UnknownKey Key, RegionName Region)> _unproven = new();
    private long _proven;

    /// <summary>Counts a register that has a record which this process could verify.</summary>
    public void Prove() => Interlocked.Increment(ref _proven);

    /// <summary>A store holds a record of this register that another key sealed.</summary>
    public void Add(RegisterName name, UnknownKey key, RegionName region) => _unproven[name] = (key, region);

    /// <summary>Returns the postponed registers, whose unverifiable records may now be set aside.</summary>
    /// <exception cref="CorruptReplicasException">They outnumber the verified registers, so this process has the wrong key.</exception>
    public IReadOnlyList<RegisterName> Judge()
    {
        var proven = Interlocked.Read(ref _proven);
        if (_unproven.Count <= proven)
            return [.. _unproven.Keys.OrderBy(name => name.Key)];
        var key = _unproven.Values.GroupBy(record => record.Key.Id).MaxBy(same => same.Count())!.First().Key;

        // An attacker with access to one region can cause this too, and a key that is declared lost would make those records count.
        var warning = _unproven.Values.Select(record => record.Region).Distinct().ToList() is [var region]
            ? $"All of them are in region {region}. If that key was never yours, the region was tampered with: do not declare the key lost, "
                + "but see docs/recover/keys.md, \"Region under an unknown key\". Otherwise: "
            : null;
        throw new CorruptReplicasException(
            $"Most records ({_unproven.Count:N0} of {_unproven.Count + proven:N0}) are not authenticated with this process's integrity key, "
            + $"but with key {key.Id}. None of them was changed. {warning}{key.DescribeRemedy()}");
    }
}
