using System.Security.Cryptography;
using OrleansPim.Client.Uploads;

namespace OrleansPim.Tests.Client;

public sealed class ResumableSha256Tests
{
    [Fact]
    public void Hash_that_continues_from_a_stored_state_equals_the_platforms()
    {
        var bytes = RandomNumberGenerator.GetBytes(300);
        for (var length = 0; length <= bytes.Length; length++)
        {
            for (var cut = 0; cut <= length; cut += 64)
            {
                var first = new ResumableSha256([]);
                first.Append(bytes.AsSpan(0, cut));

                var hash = new ResumableSha256(first.State).Finish(bytes.AsSpan(cut..length), length);

                Assert.Equal(Convert.ToHexStringLower(SHA256.HashData(bytes.AsSpan(0, length))), hash);
            }
        }
    }
}
