using OrleansPim.Contracts.Scheduling;
using OrleansPim.Simulation.Checks;

namespace OrleansPim.Simulation.Invitations;

/// <summary>Checks that a mail is repeated only after a failure, or if its sender could not record the result.</summary>
internal static class MailCheck
{
    /// <summary>The least that is left of the lease when an attempt begins.</summary>
    private static readonly TimeSpan Exclusive = TimeSpan.FromMinutes(2);

    /// <param name="mails">All attempts to mail, in the order in which they began.</param>
    /// <returns>Whether any mail was repeated because its fate was unknown.</returns>
    /// <exception cref="Violation">A mail was repeated without need.</exception>
    public static bool Run(List<DeliveryAttempt> mails)
    {
        var isRepeated = false;
        foreach (var (position, first) in mails.Index().Where(pair => pair.Item.Outcome is null or MailOutcome.Accepted))
        {
            var hasContinued = false;
            foreach (var later in mails.Skip(position + 1))
            {
                if (later.Id == first.Id && FindFault(first, later, hasContinued) is { } fault)
                    throw new Violation("repeated mail", $"{first} was sent again, although {fault}.");
                isRepeated |= later.Id == first.Id;
                hasContinued |= later.Sender == first.Sender;
            }
        }

        return isRepeated;
    }

    private static string? FindFault(DeliveryAttempt first, DeliveryAttempt later, bool hasContinued) =>
        later.Sender == first.Sender ? "the same activation knew that it was accepted"
        : first.IsUndisturbed ? "nothing kept its sender from recording it"
        : later.BegunAt - first.BegunAt < Exclusive ? "its sender still had the lease"
        : hasContinued ? "its sender had begun another mail, and so must have recorded it"
        : null;
}
