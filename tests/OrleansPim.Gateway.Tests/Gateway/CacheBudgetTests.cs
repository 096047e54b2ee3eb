using OrleansPim.Gateway;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Tests.Gateway;

public sealed class CacheBudgetTests
{
    private const long MiB = 1024 * 1024;

    [Theory, InlineData(0, 128, 16), InlineData(0, 1_536, 192), InlineData(0, 65_536, 384), InlineData(1_000, 4_096, 1_000)]
    public void Caches_together_get_a_share_of_the_heap_limit_unless_a_setting_says_otherwise(long setting, long heapLimit, long expected)
    {
        var budget = CacheBudget.Of(new GatewayOptions { CacheBudgetBytes = setting * MiB }, heapLimit * MiB);

        Assert.Equal(expected * MiB, budget.Digests + budget.Thumbnails + budget.Credentials);
    }
}
