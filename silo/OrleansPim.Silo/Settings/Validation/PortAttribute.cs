using System.ComponentModel.DataAnnotations;
using System.Net;

namespace OrleansPim.Silo.Settings.Validation;

/// <summary>Accepts a TCP port, or 0 for any free one.</summary>
/// <remarks>Replaces <see cref="RangeAttribute"/>, for which the options generator drops the custom message that names the setting.</remarks>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class PortAttribute : ValidationAttribute
{
    /// <inheritdoc/>
    public override bool IsValid(object? value) => value is >= IPEndPoint.MinPort and <= IPEndPoint.MaxPort;
}
