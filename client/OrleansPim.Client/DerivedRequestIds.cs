using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Client;

/// <summary>Names the steps of one request, so that a retry of the request repeats each step under its first id.</summary>
internal static class DerivedRequestIds
{
    /// <summary>Returns an id that is the same for the same request and step, and otherwise differs.</summary>
    /// <exception cref="InvalidException">The request's id is empty.</exception>
    public static RequestId Derive(this RequestId request, string step) => request == default
        ? throw new InvalidException(InvalidReason.RequestId, "A request id must be a GUID that is not all zeros.")
        : new(new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{request.Value}{step}")).AsSpan(0, 16)));
}
