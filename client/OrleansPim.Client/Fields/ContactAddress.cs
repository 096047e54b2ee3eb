namespace OrleansPim.Client.Fields;

/// <summary>A postal address. A part that it does not have is an empty string.</summary>
/// <param name="Type">What it is for.</param>
/// <param name="Addition">The post box and the flat.</param>
/// <param name="Street">The street and the number.</param>
/// <param name="Town">The town.</param>
/// <param name="Region">The state or province.</param>
/// <param name="Postcode">The postal code.</param>
/// <param name="Country">The country.</param>
public sealed record ContactAddress(ContactValueType Type, string Addition, string Street, string Town, string Region, string Postcode, string Country);
