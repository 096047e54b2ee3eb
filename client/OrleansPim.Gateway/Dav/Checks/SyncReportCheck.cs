using System.Text;
using OrleansPim.Client.Checks;
using OrleansPim.Gateway.Dav.Rfc6578Sync;
using OrleansPim.Gateway.Requests.Checks;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Checks;

/// <summary>Checks sync-collection: each 404 is a removal that the grain reported, no change is left out, and the token is that of the last page.</summary>
internal sealed class SyncReportCheck : MultistatusCheck
{
    private readonly SyncTokenCodec _tokens;
    private readonly string _sinceText;
    private readonly SyncToken? _since;
    private readonly SyncChain _pages;

    // An unproven token may come from history that was lost since. Its device may hold items that the lost entries recreated, so it must not get the
    // removals up to this sequence number. With 0, it gets all removals.
    private long _claimed;

    public SyncReportCheck(CheckedRequest request, DavElement body)
        : base(CheckKind.Sync, request, body)
    {
        _tokens = request.Http.RequestServices.GetRequiredService<SyncTokenCodec>();
        _sinceText = body.Find(PropertyName.Dav("sync-token"))?.Text.Trim() ?? string.Empty;
        _since = Read(_sinceText);
        _pages = new SyncChain(_since is { IsUnproven: false } proven ? proven.Sequence : 0);
    }

    public override void Synced(SyncRequest request, SyncPage? page)
    {
        var isFirst = _pages.Last is null;
        _pages.Add(request, page);
        if (page is not { Token: SyncTokenState.Valid })
            return;
        foreach (var change in page.Changes)
        {
            if (change.Info is { } item)
                Expect(item, body: null, isRequired: true);
            else
                ExpectRemoval(ExpectedMembers.KeyOf(change.Name), change.Sequence);
        }

        foreach (var folder in page.Folders ?? [])
        {
            if (folder.Info is not null)
                Members.Add(ExpectedMembers.KeyOf(folder.Id), new ExpectedMember(MemberKind.Collection));
            else
                ExpectRemoval(ExpectedMembers.KeyOf(folder.Id), folder.Sequence);
        }

        if (isFirst && _since is { IsUnproven: true } claim)
            _claimed = Math.Min(page.LedgerSequence, claim.Epoch == page.Epoch ? claim.Sequence : long.MaxValue);
    }

    protected override void VerifyEnd(ReadOnlySpan<byte> tail)
    {
        Require(_pages is { IsBroken: false, Last: { Token: SyncTokenState.Valid } last } && last.HasMore == IsTruncated, SkippedPage);
        ScannedResponse.TryFindText(tail, "<d:sync-token>"u8, out var text);

        // Most polls get their token back, whose signature need not be verified again.
        var token = Ascii.Equals(text, _sinceText) ? _since : Read(Encoding.ASCII.GetString(text));
        Require(token is { IsUnproven: false } next && next.Sequence == _pages.Last?.Sequence, "the sync token is not that of the last page");
    }

    private SyncToken? Read(string token) => _tokens.ReadAny(Request.Target.Owner, Parent, token);

    private void ExpectRemoval(ulong key, long sequence)
    {
        if (_claimed == 0 || sequence > _claimed)
            Members.Add(key, new ExpectedMember(MemberKind.Missing));
    }
}
