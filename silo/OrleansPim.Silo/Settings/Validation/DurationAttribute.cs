using System.ComponentModel.DataAnnotations;
using System.Globalization;

namespace OrleansPim.Silo.Settings.Validation;

/// <summary>Accepts a duration within an inclusive range.</summary>
/// <param name="minimum">The shortest, as <c>hh:mm:ss.fff</c>.</param>
/// <param name="maximum">The longest, as <c>d.hh:mm:ss</c>.</param>
/// <remarks>Replaces <see cref="RangeAttribute"/>, for which the options generator drops the custom message that names the setting.</remarks>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class DurationAttribute(string minimum, string maximum) : ValidationAttribute
{
    /// <summary>The shortest.</summary>
    public string Minimum => minimum;

    /// <summary>The longest.</summary>
    public string Maximum => maximum;

    /// <inheritdoc/>
    public override bool IsValid(object? value) => value is null || (value is TimeSpan duration
        && duration >= TimeSpan.Parse(minimum, CultureInfo.InvariantCulture)
        && duration <= TimeSpan.Parse(maximum, CultureInfo.InvariantCulture));
}
