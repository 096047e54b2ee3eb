namespace OrleansPim.Client.Fields;

/// <summary>A phone number or an e-mail address of a contact.</summary>
/// <param name="Type">What it is for.</param>
/// <param name="Label">The label that its owner has typed, or an empty string.</param>
/// <param name="Value">The number or the address, as it is written.</param>
public sealed record LabeledValue(ContactValueType Type, string Label, string Value);
