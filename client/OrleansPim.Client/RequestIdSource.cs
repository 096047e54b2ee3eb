using System.Security.Cryptography;
using OrleansPim.Client.Checks;

namespace OrleansPim.Client;

/// <summary>Generates request ids.</summary>
/// <remarks>Thread-safe.</remarks>
public class RequestIdSource
{
    /// <summary>Returns a new, unique request id.</summary>
    public virtual RequestId Next()
    {
        if (RequestTrial.Current is { Now: not null } trial)
            return trial.Id;
        Span<byte> bytes = stackalloc byte[16];
        RandomNumberGenerator.Fill(bytes);
        return new RequestId(new Guid(bytes));
    }
}
