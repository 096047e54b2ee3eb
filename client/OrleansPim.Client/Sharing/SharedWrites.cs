using OrleansPim.Formats.Editing;

namespace OrleansPim.Client.Sharing;

/// <summary>
/// Puts and deletes items in another subscriber's collection, for every front end. It protects private items, keeps each person's alarms apart, and
/// uploads nothing for a refused request.
/// </summary>
/// <remarks>
/// The grain checks the grant, but neither privacy nor alarms. So this class reads the affected items first, and binds each change to the checked version.
/// </remarks>
internal sealed class SharedWrites(SubscriberClient owner, ShareLink link, SubscriberId holder, ReaderFilter filter)
{
    /// <summary>How often the items are read again because one was changed between the read and the commit.</summary>
    private const int MaximumAttempts = 4;

    private readonly SharedRead _read = new() { Pass = ReaderFilter.PassOf(link, holder) };

    /// <summary>The item property that lists the alarms which this recipient added. The body stays as it was sent.</summary>
    private readonly string _alarmsProperty = RecipientView.ListPropertyOf(link.Id);

    public async Task<ChangeResult> ChangeAsync(ChangeRequest request, CancellationToken cancellationToken)
    {
        var mustRead = link.Access != ShareAccess.ReadWrite
            || request.Changes.Any(change => change is PutItem { MustNotExist: false } or PutItem { Continues: not null } || HasTag(change));
        for (var attempt = 0; attempt < MaximumAttempts; attempt++)
        {
            var plan = new Plan([.. request.Changes.Select(change => change with { Collection = link.Collection })]);
            if (link.Collection.Kind == CollectionKind.Calendar && plan.Changes.Count <= ChangeRequest.MaximumChanges)
                await PrepareAsync(plan, mustRead, cancellationToken).ConfigureAwait(false);
            var pass = _read.Pass with { ProtectsPrivateItems = plan.ProtectsPrivateItems, SeenReminders = plan.SeenReminders };
            var result = await CommitAsync(pass, request, plan.Changes, cancellationToken).ConfigureAwait(false);
            switch (result.Refusal)
            {
                // The access level in the recipient's link may be stale, so the next attempt reads the owner's grant.
                case { Reason: RefusalReason.NotAllowed } when !mustRead:
                    mustRead = true;
                    break;
                case { Reason: RefusalReason.PreconditionFailed } refusal when plan.Refusals.TryGetValue(refusal.Index, out var reason):
                    return result with { Refusal = new ChangeRefusal(refusal.Index, reason) };
                case { Reason: RefusalReason.PreconditionFailed } refusal when plan.Bound.Contains(refusal.Index):
                    break;
                default:
                    return plan.Show(result);
            }
        }

        throw new UnavailableException("The item is being changed concurrently. Retry later.");
    }

    /// <exception cref="InvalidException">The collection can only be read, or the sender has uploaded too much that was not stored.</exception>
    public async Task<ChunkId> WriteChunkAsync(byte[] chunk, CancellationToken cancellationToken)
    {
        var answer = await owner.ReadSharedAsync(_read with { UploadLength = chunk.Length }, cancellationToken).ConfigureAwait(false);
        if (answer.Standing == ShareStanding.Paused)
            throw UnavailableException.OfPausedShare();
        return answer.Grant is { Access: not ShareAccess.Read }
            ? await owner.WriteChunkAsync(chunk, cancellationToken).ConfigureAwait(false)
            : throw new InvalidException(InvalidReason.CollectionId, "This collection is read-only.");
    }

    private static ItemName NameOf(Change change) => change is DeleteItem delete ? delete.Name : ((PutItem)change).Name;

    private static bool HasTag(Change change) => change is PutItem { IfMatch: not null } or PutItem { Scheduling.IfScheduleTagMatch: not null }
        or DeleteItem { IfMatch: not null } or DeleteItem { Scheduling.IfScheduleTagMatch: not null };

    /// <summary>Why the first change of a name is refused. A hidden item looks missing, but its name is taken.</summary>
    private static RefusalReason? FindRefusal(Change change, Item? stored, ItemVisibility visibility) => (change, visibility) switch
    {
        (PutItem { MustNotExist: true }, _) => null,
        (PutItem { Scheduling.IfScheduleTagMatch: not null }, ItemVisibility.Hidden) => RefusalReason.PreconditionFailed,
        (_, ItemVisibility.Busy) or (PutItem { IfMatch: null, MustExist: false }, ItemVisibility.Hidden) => RefusalReason.NotAllowed,
        (DeleteItem, _) when stored is null || visibility == ItemVisibility.Hidden => RefusalReason.ItemMissing,
        (_, ItemVisibility.Hidden) => RefusalReason.PreconditionFailed,
        (PutItem { MustExist: true }, _) when stored is null => RefusalReason.PreconditionFailed,
        (PutItem put, _) => FindMismatch(put.IfMatch, put.Scheduling, stored),
        _ => FindMismatch(((DeleteItem)change).IfMatch, ((DeleteItem)change).Scheduling, stored),
    };

    // A mismatch that only the grain found would look like a concurrent change, and the request would be repeated in vain.
    private static RefusalReason? FindMismatch(ETag? ifMatch, SchedulingIntent? intent, Item? stored) =>
        (ifMatch is { } tag && tag != stored?.Info.ETag)
        || (intent?.IfScheduleTagMatch is { } scheduleTag && scheduleTag != (stored?.Info.ScheduleTag ?? stored?.Info.ETag))
            ? RefusalReason.PreconditionFailed
            : null;

    private async Task PrepareAsync(Plan plan, bool mustRead, CancellationToken cancellationToken)
    {
        var names = plan.Changes.Select(NameOf).Concat(plan.Changes.Select(change => (change as PutItem)?.Continues).OfType<ItemName>()).Distinct().ToList();
        var read = _read with { Consistency = mustRead ? ReadConsistency.Linearizable : ReadConsistency.Bounded, Names = names };

        // Only the grant says where the alarms of a new item belong.
        var mayHaveAlarms = !mustRead && plan.Changes.Exists(change => change is PutItem put && (put.Body is null || RecipientAlarms.HasAny(put.Body)));
        var answer = mustRead || mayHaveAlarms ? await owner.ReadSharedAsync(read, cancellationToken).ConfigureAwait(false) : null;
        if (answer is { Grant: null or { Access: ShareAccess.Read } })
            return;
        plan.ProtectsPrivateItems = answer?.Grant is { IsFiltered: true };
        var view = answer?.Grant is { HasPersonalReminders: true } grant ? RecipientView.Of(grant, holder) : null;
        var visible = new Dictionary<ItemName, Item?>();
        for (var index = 0; index < plan.Changes.Count; index++)
        {
            var name = NameOf(plan.Changes[index]);

            // Only the first change of a name is bound to the stored item. Later ones apply to that change's result.
            if (answer is not null && !visible.ContainsKey(name))
                visible[name] = await BindAsync(plan, index, answer.Items![names.IndexOf(name)], view, cancellationToken).ConfigureAwait(false);

            // The owner's grain refuses a put without exactly one of body and content.
            if (plan.Changes[index] is not PutItem put || put.Body is null == put.Content is null)
                continue;
            var body = await owner.ReadBodyAsync(put.Body, put.Content, cancellationToken).ConfigureAwait(false);
            var former = visible.GetValueOrDefault(name);
            if (view is not null && put.Continues is { } continued && answer!.Items![names.IndexOf(continued)] is { } series
                && await ClassifyAsync(plan, series, cancellationToken).ConfigureAwait(false) == ItemVisibility.Whole)
            {
                former = series;
            }

            var present = former is null ? null : await owner.ReadBodyAsync(former.Body, former.Info.Content, cancellationToken).ConfigureAwait(false);
            try
            {
                plan.Changes[index] = view is null ? KeepAlarms(put, body, former?.Info, present) : SplitAlarms(plan, index, view, body, former?.Info, present);
            }
            catch (ItemTooLargeException tooLarge)
            {
                throw new InvalidException(InvalidReason.TooLarge, $"The item is too large with everybody's reminders, which must be kept. {tooLarge.Message}");
            }

            // A recipient may not store a private item: it would disappear from their devices, and only the owner could delete it.
            if (plan.ProtectsPrivateItems && !ReaderFilter.IsPublic(body))
                plan.Bind(index, stored: null, RefusalReason.NotAllowed);
        }
    }

    /// <summary>Binds the first change of a name to the item that was read.</summary>
    /// <returns>The item, if the change replaces it and the person sees all of it.</returns>
    private async Task<Item?> BindAsync(Plan plan, int index, Item? stored, RecipientView? view, CancellationToken cancellationToken)
    {
        var visibility = await ClassifyAsync(plan, stored, cancellationToken).ConfigureAwait(false);
        if (view is not null && stored is not null && visibility == ItemVisibility.Whole && HasTag(plan.Changes[index]))
        {
            var seen = await filter.ApplyAsync(owner, stored, view, withBody: false, cancellationToken).ConfigureAwait(false);
            plan.Changes[index] = view.ToStored(plan.Changes[index], stored.Info, seen!.Info.ETag);
            (plan.SeenReminders ??= new string?[plan.Changes.Count])[index] = view.AlarmsOf(stored.Info).Packed ?? string.Empty;
        }

        var change = plan.Changes[index];
        plan.Bind(index, stored, FindRefusal(change, stored, visibility));
        return visibility == ItemVisibility.Whole && change is not PutItem { MustNotExist: true } ? stored : null;
    }

    private Task<ItemVisibility> ClassifyAsync(Plan plan, Item? stored, CancellationToken cancellationToken) =>
        plan.ProtectsPrivateItems && stored is not null ? filter.ClassifyAsync(owner, stored, cancellationToken) : Task.FromResult(ItemVisibility.Whole);

    private PutItem KeepAlarms(PutItem put, byte[] next, ItemInfo? stored, byte[]? present)
    {
        var before = stored?.Properties.GetValueOrDefault(_alarmsProperty);
        var (body, added) = RecipientAlarms.Apply(present, next, before);
        put = put with { Properties = added == before ? null : new Dictionary<string, string?> { [_alarmsProperty] = added } };
        return ReferenceEquals(body, next) ? put : put with { Body = body, Content = null };
    }

    private static PutItem SplitAlarms(Plan plan, int index, RecipientView view, byte[] next, ItemInfo? stored, byte[]? present)
    {
        var (put, before) = ((PutItem)plan.Changes[index], view.AlarmsOf(stored));
        var (body, alarms) = before.Split(present, next, PutCollectionProperties.MaximumValueLength);
        var properties = stored is not null && stored.Name != put.Name ? PersonalReminders.In(stored.Properties) : [];
        if ((alarms.Packed ?? before.Packed) is not null || put.Continues is not null || plan.Changes.Take(index).Any(earlier => NameOf(earlier) == put.Name))
            properties[view.Property!] = alarms.Packed;
        if (alarms.Listed != before.Listed)
            properties[view.ListProperty] = null;

        // Scheduling soon rewrites an event with an organizer and changes its ETag, so the writer gets a tag that survives the rewrite.
        ETag? sent = put.Scheduling is not null && OrganizerScan.MayHaveOrganizer(body) ? null : RecipientView.TagOf(body);
        plan.Tags[index] = tag => tag == sent ? RecipientView.TagOf(alarms.Show(body)) : RecipientView.VersionOf(tag, alarms);
        put = put with { Properties = properties.Count == 0 ? null : properties };
        return ReferenceEquals(body, next) ? put : put with { Body = body, Content = null };
    }

    private async Task<ChangeResult> CommitAsync(SharePass pass, ChangeRequest request, List<Change> changes, CancellationToken cancellationToken)
    {
        var (room, uploads) = (ChangeRequest.InlineBytesFor(changes), new List<byte[]>());
        for (var index = 0; index < changes.Count; index++)
        {
            if (changes[index] is not PutItem { Body: { Length: > 0 } body, Content: null } put)
                continue;
            if (body.Length <= Math.Min(room, PutItem.MaximumInlineLength))
            {
                room -= body.Length;
                continue;
            }

            uploads.Add(body);
            changes[index] = put with { Body = null, Content = ContentWriter.Describe(body) };
        }

        request = request with { Changes = changes };
        if (uploads.Count > 0 && await owner.FindRefusalAsync(pass, request, cancellationToken).ConfigureAwait(false) is { } refusal)
            return new ChangeResult { Sequence = 0, Refusal = refusal };
        foreach (var chunk in uploads.SelectMany(ContentWriter.Cut))
            await WriteChunkAsync(chunk.ToArray(), cancellationToken).ConfigureAwait(false);
        return await owner.ChangeAsync(pass, request, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The changes of one attempt, as they are sent to the owner's grain.</summary>
    private sealed class Plan(List<Change> changes)
    {
        public List<Change> Changes => changes;

        /// <summary>The indexes of the changes to which Bind added a version condition. If one fails, the attempt is repeated.</summary>
        public HashSet<int> Bound { get; } = [];

        /// <summary>The indexes of the changes that must fail, with the reasons for the caller.</summary>
        public Dictionary<int, RefusalReason> Refusals { get; } = [];

        /// <summary>Whether the changes were checked for private items.</summary>
        public bool ProtectsPrivateItems { get; set; }

        /// <inheritdoc cref="SharePass.SeenReminders"/>
        public string?[]? SeenReminders { get; set; }

        /// <summary>For each put with personal alarms, what turns the stored tag into the one that the person sees.</summary>
        public Dictionary<int, Func<ETag, ETag>> Tags { get; } = [];

        /// <summary>The result with the person's tags.</summary>
        public ChangeResult Show(ChangeResult result) => Tags.Count == 0 ? result : result with
        {
            Outcomes = [.. result.Outcomes.Select((one, index) => Tags.TryGetValue(index, out var show) ? one with { ETag = show(one.ETag!.Value) } : one)],
        };

        /// <summary>Makes a change fail for a reason, or else commit only on the version that was read.</summary>
        public void Bind(int index, Item? stored, RefusalReason? refusal)
        {
            if (refusal is { } reason)
                Refusals.TryAdd(index, reason);
            else if (changes[index] is PutItem { IfMatch: null, MustNotExist: false } or DeleteItem { IfMatch: null })
                Bound.Add(index);
            else
                return;

            // A forbidden change is sent with a condition that never holds. The grain can then still answer the retry of a committed request.
            var version = refusal is null ? stored?.Info.ETag : RecipientView.NoVersion;
            changes[index] = changes[index] is PutItem put
                ? put with { IfMatch = version, MustNotExist = version is null, MustExist = false }
                : (DeleteItem)changes[index] with { IfMatch = version };
        }
    }
}
