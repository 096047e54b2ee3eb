namespace OrleansPim.Benchmarks.Bill;

/// <summary>What <see cref="SampleMonth"/> measured, for one subscriber unless noted.</summary>
internal sealed class Measurements
{
    public Usage Poll { get; set; }

    public Usage PollWithChange { get; set; }

    public Usage Change { get; set; }

    /// <summary>After a restart, the silo knows nothing about the subscriber until it has committed a change.</summary>
    public Usage PollAfterRestart { get; set; }

    public Usage PollWithChangeAfterRestart { get; set; }

    public Usage ChangeAfterRestart { get; set; }

    /// <summary>A poll with one shared calendar, including the requests for its owner.</summary>
    public Usage SharedPoll { get; set; }

    /// <summary>A change that invites one subscriber, including the delivery.</summary>
    public Usage Invitation { get; set; }

    /// <summary>In a commit of its own, on top of its poll.</summary>
    public Usage LastUse { get; set; }

    /// <summary>Of one process.</summary>
    public Usage IdleSecond { get; set; }

    /// <summary>Thirty daily runs.</summary>
    public Usage GarbageMonth { get; set; }

    /// <summary>The listing and the cursor of one page of subscribers.</summary>
    public Usage GarbagePage { get; set; }

    /// <summary>With all registers read.</summary>
    public Usage Comparison { get; set; }

    /// <summary>With unchanged registers skipped, after a change.</summary>
    public Usage ComparisonOfChange { get; set; }

    /// <summary>The daily check, without its listings.</summary>
    public Usage LossCheck { get; set; }

    public Usage LossSearch { get; set; }

    public Usage Verification { get; set; }

    /// <summary>One run of the vault, without its subscribers.</summary>
    public Usage Backup { get; set; }

    public Usage BackedUpChange { get; set; }

    /// <summary>One pass of the merger that finds nothing to do, for all subscribers.</summary>
    public Usage IdleMerge { get; set; }

    public Usage RestoreTest { get; set; }

    /// <summary>In one region.</summary>
    public double Blobs { get; set; }

    /// <summary>In one region.</summary>
    public double Bytes { get; set; }

    /// <summary>In packs.</summary>
    public double VaultBytes { get; set; }

    public double RunBytes { get; set; }

    public double BaseBytes { get; set; }
}
