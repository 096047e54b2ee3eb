using OrleansPim.Client.Checks;

namespace OrleansPim.Gateway.Requests.Checks;

/// <summary>Checks a change's status: a success needs a commit, and a 412, which makes a phone drop its edit, needs a condition that failed.</summary>
internal abstract class ChangeCheck() : ResponseCheck(CheckKind.Change)
{
    /// <summary>The finding for a change that is stopped before its commit.</summary>
    protected const string WrongChange = "a change differs from the request";

    private bool _isCommitted;
    private bool _isRefusedByOwner;

    /// <summary>The result of the newest change.</summary>
    protected ChangeResult? Result { get; private set; }

    /// <summary>Whether the request's condition may have failed without a refusal by the grain.</summary>
    protected virtual bool MayFailEarly => false;

    public override void Changed(ChangeResult result, bool isAtOwner)
    {
        if (isAtOwner)
            _isRefusedByOwner = !result.IsCommitted;
        else
            (Result, _isCommitted) = (result, _isCommitted || result.IsCommitted);
    }

    public override bool Begin(HttpResponse response)
    {
        if (response.StatusCode is >= 200 and < 300)
            Require(_isCommitted && !_isRefusedByOwner, "a success without a commit");
        if (response.StatusCode == StatusCodes.Status412PreconditionFailed)
            Require(Result is { Refusal.Reason: RefusalReason.PreconditionFailed } || MayFailEarly, "a 412 for a condition that holds");
        return false;
    }
}

/// <summary>Checks PUT and DELETE. Before the commit, the change must have the request's target and condition, and the bytes that arrived.</summary>
internal class ItemChangeCheck : ChangeCheck
{
    private readonly CheckedRequest _request;
    private readonly HashedUpload? _upload;

    // The request's condition: (null, false) for none, one ETag, or that the item is new. Null for lists, dates and the If header, which are not checked.
    private readonly (ETag? Tag, bool IsNew)? _condition;

    public ItemChangeCheck(CheckedRequest request)
    {
        _request = request;
        _upload = HttpMethods.IsPut(request.Http.Request.Method) ? BodyReader.Hash(request.Http) : null;
        var headers = request.Http.Request.Headers;
        var isPlain = !headers.ContainsKey("If") && headers.IfUnmodifiedSince.Count == 0 && headers["If-Schedule-Tag-Match"].ToString() is "" or "\"\"";
        _condition = (headers.IfMatch.Count, headers.IfNoneMatch.Count) switch
        {
            _ when !isPlain => null,
            (0, 0) => (null, false),
            (0, 1) when headers.IfNoneMatch == "*" => (null, true),
            (1, 0) when ETag.TryParse(headers.IfMatch.ToString(), out var tag) => (tag, false),
            _ => null,
        };
    }

    protected override bool MayFailEarly => _condition switch
    {
        null => true,
        (null, false) => false,
        _ when _request.Target.Item is null => true,
        (_, true) => _upload is null || _request.Item is not null,
        var (tag, _) => _request.IsItemRead && _request.Item?.Info.ETag != tag,
    };

    public override void Changing(ChangeRequest request, bool isAtOwner)
    {
        var target = _request.Target;
        Require(
            request.Changes switch
            {
                // isAtOwner marks the change that a share passes on to its owner. An event's bytes may differ there, because the owner's alarms are kept.
                [PutItem put] when isAtOwner => put.Name == target.Item && (put.Collection.Kind == CollectionKind.Calendar || _upload?.IsStoredBy(put) == true),
                [DeleteItem delete] when isAtOwner => _upload is null && delete.Name == target.Item,
                [PutItem put] => IsTarget(put, put.Name) && _upload?.IsStoredBy(put) == true
                    && HasCondition(put.IfMatch ?? put.Scheduling?.IfScheduleTagMatch, put.MustNotExist) && !(put.MustExist && _condition is not null),
                [DeleteItem delete] => IsTarget(delete, delete.Name) && _upload is null
                    && HasCondition(delete.IfMatch ?? delete.Scheduling?.IfScheduleTagMatch, isNew: false),
                [DeleteCollection delete] => _upload is null && delete.Collection == target.Listed && (target.Item is null || target.Folder is not null),
                _ => false,
            },
            WrongChange);
    }

    public override bool Begin(HttpResponse response)
    {
        if (response.StatusCode is >= 200 and < 300 && _upload is not null && response.Headers.ETag.ToString() is { Length: > 0 } tag)
            Require(tag.AsSpan(1).StartsWith(_upload.Tag.Value), "an ETag that is not the hash of the upload");
        return base.Begin(response);
    }

    public override void Dispose()
    {
        _upload?.Dispose();
        base.Dispose();
    }

    private bool IsTarget(Change change, ItemName name) => change.Collection == _request.Target.Collection && name == _request.Target.Item;

    private bool HasCondition(ETag? tag, bool isNew) => _condition is not { } asked || (asked.Tag == tag && asked.IsNew == isNew);
}
