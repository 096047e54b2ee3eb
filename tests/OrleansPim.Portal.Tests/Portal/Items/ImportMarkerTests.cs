using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.TestKit.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: the first commit marks an import as unfinished, and the marker never costs an item. Method: the silo fails chosen commits.</summary>
[Collection(nameof(AccountPages))]
public sealed class ImportMarkerTests(AccountHost host)
{
    private const int Contacts = 100;

    [Fact]
    public async Task Import_that_gets_only_one_commit_is_reported_as_interrupted()
    {
        using var owner = await Owner.NewAsync(host.Gateway);
        var commits = 0;

        var page = await ImportAsync(owner, _ => Interlocked.Increment(ref commits) > 1 ? new UnavailableException("Injected.") : null);

        Assert.Equal(503, page.Status);
        Assert.Contains("The import of “all.zip” was interrupted", await owner.ReadAsync("/"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Refused_marker_costs_no_item()
    {
        using var owner = await Owner.NewAsync(host.Gateway);

        var page = await ImportAsync(
            owner, request => request.Changes.OfType<PutCollectionProperties>().Any() ? new InvalidException(InvalidReason.Property, "Injected.") : null);

        Assert.Equal($"Imported {Contacts} contacts Undo", page.Notice);
    }

    private async Task<WebPage> ImportAsync(Owner owner, Func<ChangeRequest, PimException?> fail)
    {
        var cards = string.Concat(Enumerable.Range(0, Contacts).Select(number => Owner.Card($"{number}", $"FN:Guest {number}")));
        var form = await owner.Browser.GetAsync("/import");
        host.BeforeCall = call =>
            call.Request.GetArgumentCount() > 0 && call.Request.GetArgument(0) is ChangeRequest { Batch: not null } request && fail(request) is { } failure
                ? throw failure
                : Task.CompletedTask;
        try
        {
            return await owner.SendFilesAsync(form, "Import", ("all.zip", Imports.Archive(("all.vcf", cards))));
        }
        finally
        {
            host.BeforeCall = null;
        }
    }
}
