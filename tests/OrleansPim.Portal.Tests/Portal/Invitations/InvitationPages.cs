namespace OrleansPim.Tests.Portal.Invitations;

/// <summary>The tests that share one <see cref="InvitationHost"/>, one after the other, because they read one mail server.</summary>
[CollectionDefinition(nameof(InvitationPages))]
public sealed class InvitationPages : ICollectionFixture<InvitationHost>;
