using OrleansPim.Contracts.Access;
using OrleansPim.Grains.State;

namespace OrleansPim.Tests.Grains.Access;

/// <summary>Every credential that an account has ever issued, and what the <see cref="AccessTable"/> allows each of them.</summary>
internal sealed class AccessModel
{
    public List<Issued> All { get; } = [];

    /// <summary>Each kind of working credential that an event of its row was seen to end.</summary>
    public HashSet<(CredentialKind Kind, AccessEvents Event)> Ended { get; } = [];

    /// <summary>Applies the events of a step to the credentials that were issued before it.</summary>
    public void Apply(AccessEvents events)
    {
        foreach (var one in All)
        {
            var endsWith = AccessTable.RuleOf(one.Kind).EndsWith | (one.IsByMail ? AccessEvents.AddressChange : AccessEvents.None);

            // The lifetime of a session is in its cookie, which only a gateway reads.
            End(one, events & (one.Kind is CredentialKind.Session or CredentialKind.MailSession ? endsWith & ~AccessEvents.Expiry : endsWith));
        }
    }

    public void End(Issued credential, AccessEvents events)
    {
        credential.EndedBy |= events;
        if (credential.Rights is not null)
            Ended.UnionWith(Enum.GetValues<AccessEvents>().Where(one => (events & one) != 0).Select(one => (credential.Kind, one)));
    }

    /// <summary>Adds a new credential, which must work, and must have no more rights than its row and its issuer.</summary>
    public void Issue(Issued credential, Rights? ofIssuer, SubscriberState state)
    {
        credential.Rights = credential.Probe(state);
        Assert.True(credential.Rights is not null, $"The new {credential} does not work.");
        Assert.True(credential.Rights <= ofIssuer, $"The new {credential} has more rights than its issuer: {ofIssuer}.");
        Assert.True(credential.Rights <= AccessTable.RuleOf(credential.Kind).Rights, $"The new {credential} has more rights than its row.");
        All.Add(credential);
    }

    /// <summary>Tries every credential, also those that ended long ago.</summary>
    public void Check(SubscriberState state)
    {
        var now = All.ToDictionary(one => one, one => one.IsSuperseded ? null : one.Probe(state));
        foreach (var (one, rights) in now)
        {
            if (one.Sources.Exists(source => now[source] is null) && AccessTable.RuleOf(one.Kind).EndsWith.HasFlag(AccessEvents.SourceEnded))
                End(one, AccessEvents.SourceEnded);
            Assert.True(rights is null || one.EndedBy == AccessEvents.None, $"The {one} outlives: {one.EndedBy}.");
            Assert.True(rights is null || rights <= one.Rights, $"The {one} gains rights: {rights}.");

            // Recovery codes keep their rights when the first account password demotes the initial one. Its page says so.
            Assert.False(one.Kind != CredentialKind.RecoveryCode && one.Sources.Exists(source => now[source] < rights), $"The {one} outranks its source.");
            one.Rights = rights;
        }
    }
}

/// <summary>One credential.</summary>
/// <param name="kind">Its row.</param>
/// <param name="probe">Returns the rights that it gives in a state, without using it up; <see langword="null"/> if it does not work.</param>
internal sealed class Issued(CredentialKind kind, Func<SubscriberState, Rights?> probe)
{
    public CredentialKind Kind => kind;

    public Func<SubscriberState, Rights?> Probe => probe;

    /// <summary>The password, code or link.</summary>
    public string Secret { get; init; } = string.Empty;

    /// <summary>What a request with it announces.</summary>
    public CallerCredential? Caller { get; init; }

    /// <summary>The password and the confirmed address from which it derives.</summary>
    public List<Issued> Sources { get; init; } = [];

    /// <summary>Whether it was mailed, or derives from something that was.</summary>
    public bool IsByMail { get; init; }

    /// <summary>Whether staff have seen it, or know the password from which it derives.</summary>
    public bool IsOfStaff { get; init; }

    /// <summary>Whether another <see cref="Issued"/> has taken its place, such as the same password after a reinstatement.</summary>
    public bool IsSuperseded { get; set; }

    /// <summary>Its rights after the last step.</summary>
    public Rights? Rights { get; set; }

    public AccessEvents EndedBy { get; set; }

    public override string ToString() => $"{kind} ({Rights?.ToString() ?? "ended"})";
}
