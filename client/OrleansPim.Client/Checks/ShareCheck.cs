namespace OrleansPim.Client.Checks;

/// <summary>Compares what a share returns to its recipient with what the owner's grain returned. Only a private event may be missing.</summary>
/// <remarks>An event whose body is not inline may be missing too: the check does not download it again.</remarks>
/// <param name="holder">The recipient.</param>
/// <param name="answer">The answer of the owner's grain.</param>
internal readonly struct ShareCheck(SubscriberClient holder, SharedAnswer answer)
{
    private bool IsFiltered => answer.Grant is { IsFiltered: true };

    private bool HasOwnView => answer.Grant is { HasOwnView: true };

    /// <summary>Verifies and returns the recipient's page of items, which may end earlier than the owner's.</summary>
    /// <exception cref="UnavailableException">It differs.</exception>
    public ItemPage Verify(ItemPage shown)
    {
        var (index, isAtCursor) = (0, false);
        foreach (var stored in answer.Page!.Items)
        {
            var item = index < shown.Items.Count && shown.Items[index].Info.Name == stored.Info.Name ? shown.Items[index++] : null;
            Require(IsViewOf(stored, item?.Info), CheckKind.Listing);
            isAtCursor = stored.Info.Name == shown.After;
            if (isAtCursor)
                break;
        }

        Require(index == shown.Items.Count && (isAtCursor || shown.After == answer.Page.After), CheckKind.Listing);
        return shown;
    }

    /// <summary>Verifies and returns the items that the recipient read by name, which may be fewer than the owner's.</summary>
    /// <exception cref="UnavailableException">They differ.</exception>
    public IReadOnlyList<Item?> Verify(IReadOnlyList<Item?> shown)
    {
        foreach (var (stored, item) in answer.Items!.Zip(shown))
            Require(stored is null ? item is null : IsViewOf(stored, item?.Info), CheckKind.Listing);
        return shown;
    }

    /// <summary>Verifies and returns a page of changes. It may omit only needless removals: in a first sync, or before the caller's token.</summary>
    /// <exception cref="UnavailableException">It differs.</exception>
    public SyncPage Verify(SyncRequest request, SyncPage shown)
    {
        var (page, index) = (answer.Sync!, 0);
        var bodies = (answer.Items ?? []).OfType<Item>().ToLookup(item => item.Info.Name);
        foreach (var stored in page.Changes)
        {
            var change = index < shown.Changes.Count && shown.Changes[index].Name == stored.Name ? shown.Changes[index++] : null;
            Require(change is not null || (HasOwnView && (request.Since == 0 || stored.Sequence <= request.Since)), CheckKind.Sync);

            // An item that the answer of a filtered share lacks was deleted since, or was read by its name and verified then.
            var item = stored.Info is null ? null : HasOwnView ? bodies[stored.Name].FirstOrDefault() : new Item { Info = stored.Info };
            Require(item is not null ? IsViewOf(item, change?.Info) : stored.Info is not null || change?.Info is null, CheckKind.Sync);
        }

        Require(index == shown.Changes.Count && (shown.Token, shown.Sequence, shown.HasMore) == (page.Token, page.Sequence, page.HasMore), CheckKind.Sync);
        return shown;
    }

    private static bool IsPrivate(byte[] body)
    {
        try
        {
            return ComponentReader.Read(body).Components.SelectMany(part => part.Lines)
                .Any(line => line.Name == "CLASS" && line.Value.Trim().ToUpperInvariant() is not ("" or "PUBLIC" or "CONFIDENTIAL"));
        }
        catch (ContentFormatException)
        {
            return true;
        }
    }

    private bool IsViewOf(Item stored, ItemInfo? shown) => shown is null
        ? IsFiltered && (stored.Body is null || IsPrivate(stored.Body))
        : shown.Name == stored.Info.Name && (HasOwnView || shown.ETag == stored.Info.ETag);

    private void Require(bool holds, CheckKind kind)
    {
        if (!holds)
            throw holder.Fail(kind, "a share differs from its owner's collection");
    }
}
