namespace OrleansPim.Client;

/// <summary>The result of redeeming a one-time link or a recovery code.</summary>
/// <param name="Result">The new password, which is shown only this once, or the refusal.</param>
/// <param name="Client">The client of that password, or <see langword="null"/> after a refusal. The account password signs in a person.</param>
public sealed record Redemption(AddDeviceResult Result, ISignedInClient? Client);
