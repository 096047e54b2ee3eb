namespace OrleansPim.Silo.Runtime;

/// <summary>The exit codes of the process.</summary>
internal enum NodeExitCode
{
    /// <summary>The node stopped on request, or finished its job.</summary>
    Stopped = 0,

    /// <summary>Any failure without a more specific code.</summary>
    Failed = 1,

    /// <summary>A setting is wrong, or an address is in use.</summary>
    WrongSetting = 2,

    /// <summary>The data that this node knows to exist is not there: it must not start as new.</summary>
    DataMissing = 3,

    /// <summary>A restore or repair has gone through the vault, and data is still missing. Repeating it with the same vault changes nothing.</summary>
    Incomplete = 8,
}
