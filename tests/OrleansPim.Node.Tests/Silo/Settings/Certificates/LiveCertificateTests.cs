using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Silo.Settings.Certificates;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Network;

namespace OrleansPim.Tests.Silo.Settings.Certificates;

/// <summary>Goal: a certificate is renewed by putting a new one into its files, and a bad one breaks nothing. Method: files of an authority of the test's own.</summary>
public sealed class LiveCertificateTests : IDisposable
{
    private readonly TestAuthority _authority = new();
    private readonly TestClock _time = new(TimeProvider.System.GetUtcNow());

    [Fact]
    public void Certificate_comes_with_its_key_and_those_above_it_from_either_form()
    {
        var path = _authority.Issue("one", password: "secret");
        var pem = New(path).Current;
        var pfx = New(Path.ChangeExtension(path, "pfx"), keyPath: null, password: "secret").Current;

        Assert.All([pem, pfx], one => Assert.True(one.Leaf.HasPrivateKey));
        Assert.All([pem, pfx], one => Assert.Single(one.Context.IntermediateCertificates));
        Assert.Equal(pem.Leaf.Thumbprint, pfx.Leaf.Thumbprint);
    }

    [Fact]
    public void New_files_are_used_at_the_next_look()
    {
        var path = _authority.Issue("one");
        var live = New(path);
        var before = live.Current.Leaf.Thumbprint;

        Replace(path, _authority.Issue("two"));
        live.Look();

        Assert.NotEqual(before, live.Current.Leaf.Thumbprint);
        Assert.Null(live.Trouble);
    }

    /// <summary>As Kubernetes does it: the folder is a link, and another one takes its place.</summary>
    [Fact]
    public void New_folder_behind_a_link_is_used_at_the_next_look()
    {
        var (old, next, link) = (Directory.CreateDirectory(Path.Combine(_authority.Folder, "..1")), Directory.CreateDirectory(Path.Combine(_authority.Folder, "..2")), Path.Combine(_authority.Folder, "..data"));
        Replace(Path.Combine(old.FullName, "tls.crt"), _authority.Issue("one"));
        Replace(Path.Combine(next.FullName, "tls.crt"), _authority.Issue("two"));
        Directory.CreateSymbolicLink(link, old.FullName);
        var live = New(Path.Combine(link, "tls.crt"));
        var before = live.Current.Leaf.Thumbprint;

        Directory.Delete(link);
        Directory.CreateSymbolicLink(link, next.FullName);
        live.Look();

        Assert.NotEqual(before, live.Current.Leaf.Thumbprint);
    }

    [Theory]
    [InlineData("key", "cannot be used")]
    [InlineData("rubbish", "cannot be used")]
    [InlineData("gone", "cannot be read")]
    [InlineData("ended", "has already expired")]
    public void Successor_that_cannot_be_used_leaves_the_old_one_and_is_told(string fault, string expected)
    {
        var path = _authority.Issue("one");
        var live = New(path);
        var before = live.Current;

        Break(path, fault);
        live.Look();
        Assert.Null(live.Trouble);
        live.Look();

        Assert.Same(before, live.Current);
        Assert.Contains("Pim:Test", live.Trouble, StringComparison.Ordinal);
        Assert.Contains(expected, live.Trouble, StringComparison.Ordinal);

        Replace(path, _authority.Issue("three"));
        live.Look();
        Assert.Null(live.Trouble);
        Assert.NotSame(before, live.Current);
    }

    [Fact]
    public void End_is_told_three_weeks_before_and_after_it()
    {
        var live = New(_authority.Issue("one", TimeSpan.FromDays(60)));
        Assert.Null(live.Trouble);

        _time.Advance(TimeSpan.FromDays(40));
        Assert.Contains("expires on", live.Trouble, StringComparison.Ordinal);

        _time.Advance(TimeSpan.FromDays(21));
        Assert.Contains("expired on", live.Trouble, StringComparison.Ordinal);
    }

    public void Dispose() => _authority.Dispose();

    private void Break(string path, string fault)
    {
        switch (fault)
        {
            case "key":
                File.Copy(Path.ChangeExtension(_authority.Issue("two"), "key"), Path.ChangeExtension(path, "key"), overwrite: true);
                break;
            case "rubbish":
                File.WriteAllText(path, "-----BEGIN CERTIFICATE-----\nno\n-----END CERTIFICATE-----\n");
                break;
            case "gone":
                File.Delete(path);
                break;
            default:
                Replace(path, _authority.Issue("two", TimeSpan.FromDays(-1)));
                break;
        }
    }

    private static void Replace(string path, string by)
    {
        File.Copy(by, path, overwrite: true);
        File.Copy(Path.ChangeExtension(by, "key"), Path.ChangeExtension(path, "key"), overwrite: true);
    }

    private LiveCertificate New(string path) => New(path, Path.ChangeExtension(path, "key"), password: null);

    private LiveCertificate New(string path, string? keyPath, string? password) => new(
        new CertificateUse("test", "Pim:Test", new CertificateOptions { Path = path, KeyPath = keyPath, Password = password }), _time, NullLogger<LiveCertificate>.Instance);
}
