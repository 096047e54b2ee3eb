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

    [Fact]
    public void OpenSsl_and_the_portable_code_reach_the_same_state_so_that_either_continues_the_other()
    {
        var bytes = RandomNumberGenerator.GetBytes(64 * 37);
        uint[] native = [8, 7, 6, 5, 4, 3, 2, uint.MaxValue], portable = [.. native];

        ResumableSha256.AppendPortably(portable, bytes);

        Assert.SkipUnless(OperatingSystem.IsLinux(), "Only Linux uses OpenSSL.");
        Assert.True(OpenSslSha256.TryAppend(native, bytes));
        Assert.Equal(portable, native);
    }
}
