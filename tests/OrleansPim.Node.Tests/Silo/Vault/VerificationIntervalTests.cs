using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: the documented interval of verification and budget of restore tests apply. Method: read the settings as a node does.</summary>
public sealed class VerificationIntervalTests
{
    [Theory]
    [InlineData(1, "--Pim:Vault:Interval=00:01:00")]
    [InlineData(30, "--Pim:Vault:S3:Bucket=vault", "--Pim:Vault:S3:Region=eu-central-1")]
    [InlineData(7, "--Pim:Vault:VerificationInterval=7.00:00:00")]
    public void The_default_depends_on_the_storage(int days, params string[] settings) =>
        Assert.Equal(TimeSpan.FromDays(days), Read(settings).VerificationIntervalOrDefault);

    [Theory, InlineData("00:59:00"), InlineData("367.00:00:00")]
    public void An_interval_out_of_range_is_refused(string interval) => Assert.Contains(
        "Pim:Vault:VerificationInterval must be",
        Assert.Throws<StartRefusedException>(() => Read($"--Pim:Vault:VerificationInterval={interval}")).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData(double.PositiveInfinity, "--Pim:Vault:Interval=00:01:00")]
    [InlineData(20e6, "--Pim:Vault:S3:Bucket=vault", "--Pim:Vault:S3:Region=eu-central-1")]
    [InlineData(1e3, "--Pim:Vault:RestoreTestReadsPerDay=1000")]
    public void By_default_restore_tests_have_a_budget_only_where_reads_are_paid_for(double reads, params string[] settings) =>
        Assert.Equal(reads, Read(settings).RestoreTestReadsPerDayOrDefault);

    [Fact]
    public void A_budget_that_would_stop_restore_tests_is_refused() => Assert.Contains(
        "Pim:Vault:RestoreTestReadsPerDay must be",
        Assert.Throws<StartRefusedException>(() => Read("--Pim:Vault:RestoreTestReadsPerDay=0")).Message,
        StringComparison.Ordinal);

    private static VaultOptions Read(params string[] settings) => NodeSettings.Read(NodeBuilder.Create(settings).Configuration).Vault;
}
