using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions.Wire;

namespace OrleansPim.Replication.Regions;

/// <summary>A change of the number of regions that is in progress. Meanwhile the configuration lists the incarnations of all five stores.</summary>
/// <param name="Target">The three or five regions that vote at the end.</param>
/// <param name="Voters">The three, four or five regions whose quorum decides a register that <see cref="Step"/> has not moved yet.</param>
internal sealed record RegionResize(IReadOnlyList<RegionName> Target, IReadOnlyList<RegionName> Voters)
{
    /// <summary>The number of regions that the settings and the configuration list during a resize.</summary>
    public const int Stores = 5;

    /// <summary>The step in progress; <see langword="null"/> between two steps.</summary>
    public ResizeStep? Step { get; init; }

    /// <summary>The voters after <see cref="Step"/>; <see langword="null"/> between two steps.</summary>
    public IReadOnlyList<RegionName>? NextVoters => Step is not { Region: var region } ? null
        : Voters.Contains(region) ? [.. Voters.Where(voter => voter != region)]
        : [.. Voters, region];

    /// <summary>The regions that have yet to join or, once all have joined, to leave.</summary>
    public IReadOnlyList<RegionName> Remaining => Target.Except(Voters).ToList() is { Count: > 0 } joining ? joining : [.. Voters.Except(Target)];

    /// <summary>Returns the configuration id for a step that is proposed directly after a version of the configuration.</summary>
    /// <remarks>
    /// Invariant: ids grow, and an id determines its voters, even in a proposal that is never chosen. So a process that finds an id in a marker may take the
    /// voters from any record of the configuration that has this id.
    /// </remarks>
    /// <param name="version">The version, which determines the voters before the step.</param>
    /// <param name="position">The region's position among the sorted names, or <see cref="Stores"/> for all five regions.</param>
    public static long IdAfter(long version, int position) => ((version + 1) * (Stores + 1)) + position;

    public ResizeMessage ToMessage()
    {
        var message = new ResizeMessage { StepId = Step?.ConfigurationId ?? 0, StepRegion = Step?.Region.Value ?? string.Empty };
        message.Target.AddRange(Target.Select(region => region.Value));
        message.Voters.AddRange(Voters.Select(region => region.Value));
        return message;
    }

    /// <exception cref="CorruptReplicasException">The message contradicts the rest of the configuration.</exception>
    public static RegionResize Read(ResizeMessage message, long configurationId, IReadOnlyCollection<RegionName> listed)
    {
        var resize = new RegionResize([.. message.Target.Select(Find).Distinct()], [.. message.Voters.Select(Find).Distinct()])
        {
            Step = message.StepId == 0 ? null : new ResizeStep(message.StepId, Find(message.StepRegion)),
        };
        return listed.Count == Stores && resize is { Target.Count: 3 or 5, Voters.Count: >= 3, NextVoters: null or { Count: >= 3 } }
            && (resize.Step is null || message.StepId > configurationId) ? resize : throw Contradiction();

        RegionName Find(string name) => RegionName.IsValid(name) && listed.Contains(new RegionName(name)) ? new RegionName(name) : throw Contradiction();

        static CorruptReplicasException Contradiction() => new("The configuration contains a resize that contradicts its list of regions.");
    }
}

/// <summary>One step of a resize, in which one region joins or leaves. Every quorum before a step shares a region with every quorum after it.</summary>
/// <param name="ConfigurationId">The id of the voters after the step.</param>
/// <param name="Region">The region that leaves if it is a voter, and otherwise joins.</param>
internal sealed record ResizeStep(long ConfigurationId, RegionName Region);
