namespace OrleansPim.Client.Administration;

/// <summary>The phone number that an account is to have.</summary>
/// <param name="Number">Up to 15 digits. It may begin with +, and contain spaces, dashes and parentheses.</param>
public sealed record NumberRequest(string Number);
