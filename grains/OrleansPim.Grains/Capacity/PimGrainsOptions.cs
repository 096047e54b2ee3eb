using System.ComponentModel.DataAnnotations;
using System.Reflection;
using Microsoft.Extensions.Options;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;

namespace OrleansPim.Grains.Hosting;

/// <summary>Options for the subscriber grains.</summary>
public sealed class PimGrainsOptions
{
    /// <summary>Gets or sets the version recorded as the writer of each ledger entry; 1 to 64 characters. Default: this assembly's version.</summary>
    [Required, StringLength(64, MinimumLength = 1)]
    public string WriterRelease { get; set; } =
        typeof(PimGrainsOptions).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion is { Length: <= 64 } release
            ? release
            : "unknown";

    /// <summary>Gets or sets the memory budget for all subscribers of a silo, in bytes; at least 1 MiB. Default: a quarter of the heap limit.</summary>
    [Range(typeof(long), "1048576", "1099511627776")]
    public long? MemoryBudgetBytes { get; set; }

    /// <summary>Gets or sets the memory for the heads that answer polls, in bytes; 0 turns that off. Default: an eighth of the heap limit.</summary>
    /// <remarks>An idle subscriber takes at most 5 KB. This memory is not part of <see cref="MemoryBudgetBytes"/>.</remarks>
    [Range(typeof(long), "0", "1099511627776")]
    public long? KeptHeadsBytes { get; set; }

    /// <summary>Gets or sets how much a silo loads concurrently, in units; 1 to 65,536.</summary>
    /// <remarks>
    /// A head counts as 1 unit. A ledger counts as 1 unit per 128 KiB, up to 32 and a quarter of the capacity. The default is 1 per 512 KiB of the
    /// memory budget, at least 16 and at most 64 per core.
    /// </remarks>
    [Range(1, 65_536)]
    public int? OpenCapacity { get; set; }

    /// <summary>Gets or sets how long an idle subscriber stays in memory if the budget allows; 2 minutes to 1 day. Default: 15 minutes.</summary>
    [Range(typeof(TimeSpan), "00:02:00", "1.00:00:00")]
    public TimeSpan IdleTime { get; set; } = TimeSpan.FromMinutes(15);

    /// <summary>Gets or sets the limits of each ledger.</summary>
    [ValidateObjectMembers]
    public LedgerOptions Ledger { get; set; } = new();

    /// <summary>Gets or sets the limits of each register.</summary>
    [ValidateObjectMembers]
    public RegisterOptions Register { get; set; } = new();
}

/// <summary>Checks <see cref="PimGrainsOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class PimGrainsOptionsValidator : IValidateOptions<PimGrainsOptions>;
