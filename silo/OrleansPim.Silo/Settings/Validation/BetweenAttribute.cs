using System.ComponentModel.DataAnnotations;
using System.Globalization;

namespace OrleansPim.Silo.Settings.Validation;

/// <summary>Accepts a whole number between two others, both included.</summary>
/// <remarks>Not <see cref="RangeAttribute"/>: the options generator drops its message, which names the setting.</remarks>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class BetweenAttribute(long minimum, long maximum) : ValidationAttribute
{
    /// <summary>The lowest number.</summary>
    public long Minimum => minimum;

    /// <summary>The highest number.</summary>
    public long Maximum => maximum;

    /// <inheritdoc/>
    public override bool IsValid(object? value) =>
        value is null || (Convert.ToInt64(value, CultureInfo.InvariantCulture) is var number && number >= minimum && number <= maximum);
}
