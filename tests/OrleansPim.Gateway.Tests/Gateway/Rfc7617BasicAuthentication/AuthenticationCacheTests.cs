using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Gateway.Rfc7617BasicAuthentication;

public sealed class AuthenticationCacheTests
{
    private readonly TestClock _time = new();
    private readonly AuthenticatedDevice _device = new(SubscriberId.Parse("ann"), new DeviceId("phone"), Stamp: 7);

    [Fact]
    public void Credentials_are_remembered_for_the_stated_time_only()
    {
        var cache = NewCache();
        var fingerprint = CredentialFingerprint.Of("Basic YTpi");
        cache.Add(fingerprint, _device);

        _time.Advance(TimeSpan.FromSeconds(4.9));
        Assert.Equal(_device, cache.Find(fingerprint));
        _time.Advance(TimeSpan.FromSeconds(0.2));
        Assert.Null(cache.Find(fingerprint));
        Assert.NotNull(cache.FindFormer(fingerprint));
    }

    [Fact]
    public void Denied_credentials_are_forgotten()
    {
        var cache = NewCache();
        var fingerprint = CredentialFingerprint.Of("Basic YTpi");
        cache.Add(fingerprint, _device);
        cache.Remove(fingerprint);

        Assert.Null(cache.Find(fingerprint));
        Assert.Null(cache.FindFormer(fingerprint));
    }

    [Fact]
    public void Who_was_not_seen_for_longest_is_forgotten_at_the_limit_and_nobody_else()
    {
        var cache = NewCache();
        for (ulong index = 0; index <= AuthenticationCache.MaximumEntries; index++)
        {
            cache.Add(new CredentialFingerprint(index, 0), _device);
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.Null(cache.FindFormer(new CredentialFingerprint(0, 0)));
        Assert.NotNull(cache.FindFormer(new CredentialFingerprint(AuthenticationCache.MaximumEntries / 2, 0)));
        Assert.NotNull(cache.FindFormer(new CredentialFingerprint(AuthenticationCache.MaximumEntries, 0)));
    }

    [Fact]
    public void Many_subscribers_stay_within_the_budget()
    {
        var options = new GatewayOptions { CacheBudgetBytes = 1024 * 1024 };
        var cache = new AuthenticationCache(Options.Create(options), _time);
        var fingerprints = Enumerable.Range(0, 10_000).Select(index => new CredentialFingerprint((ulong)index, 0)).ToList();

        fingerprints.ForEach(fingerprint => cache.Add(fingerprint, _device));

        var budget = CacheBudget.Of(options).Credentials;
        Assert.InRange(fingerprints.Count(one => cache.FindFormer(one) is not null) * CacheBudget.EntryOverhead, budget / 2, budget);
    }

    private AuthenticationCache NewCache() => new(Options.Create(new GatewayOptions { AuthenticationCacheDuration = TimeSpan.FromSeconds(5) }), _time);
}
