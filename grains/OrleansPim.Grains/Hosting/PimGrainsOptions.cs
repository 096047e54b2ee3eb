using System.ComponentModel.DataAnnotations;
using System.Reflection;
using Microsoft.Extensions.Options;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;

namespace OrleansPim.Grains.Hosting;

/// <summary>The limits of the grains.</summary>
public sealed class PimGrainsOptions
{
    /// <summary>The release that every entry names as its writer; 1 to 64 characters, default this assembly's version.</summary>
    [Required, StringLength(64, MinimumLength = 1)]
    public string WriterRelease { get; set; } =
        typeof(PimGrainsOptions).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion is { Length: <= 64 } release
            ? release
            : "unknown";

    /// <summary>The memory that all subscribers of a silo may use; at least 1 MiB, in bytes. Default: a quarter of the heap limit.</summary>
    [Range(typeof(long), "1048576", "1099511627776")]
    public long? MemoryBudgetBytes { get; set; }

    /// <summary>How much a silo loads at once: a head counts 1, a ledger 1 for each 128 KiB (32 at most); 1 to 65,536. Default: 64 for each core.</summary>
    [Range(1, 65_536)]
    public int? OpenCapacity { get; set; }

    /// <summary>How long a loaded subscriber stays in memory after its last call, if the budget allows; 2 minutes to 1 day, default 15 minutes.</summary>
    [Range(typeof(TimeSpan), "00:02:00", "1.00:00:00")]
    public TimeSpan IdleTime { get; set; } = TimeSpan.FromMinutes(15);

    /// <summary>The limits of each ledger.</summary>
    [ValidateObjectMembers]
    public LedgerOptions Ledger { get; set; } = new();

    /// <summary>The limits of each register.</summary>
    [ValidateObjectMembers]
    public RegisterOptions Register { get; set; } = new();
}

/// <summary>Checks <see cref="PimGrainsOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class PimGrainsOptionsValidator : IValidateOptions<PimGrainsOptions>;
