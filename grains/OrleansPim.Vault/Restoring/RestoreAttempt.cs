using System.Security.Cryptography;
using System.Text;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Vault.Restoring;

/// <summary>One full restore. All its processes share it, also after an interruption.</summary>
/// <param name="Id">Random.</param>
/// <param name="StartedAt">What the clock said when it was begun first.</param>
internal sealed record RestoreAttempt(Guid Id, DateTimeOffset StartedAt)
{
    private const int IdLength = 16;

    /// <summary>An id that is the same whenever this restore is begun again, and that nobody else has.</summary>
    /// <param name="purpose">What it is for.</param>
    /// <param name="ledger">Whose.</param>
    public Guid IdFor(string purpose, LedgerId ledger) =>
        new(SHA256.HashData(Encoding.UTF8.GetBytes($"{Id:N}/{purpose}/{ledger.Value}")).AsSpan(0, IdLength));
}
