using OrleansPim.Client.Checks;
using OrleansPim.Gateway.Requests.Checks;

namespace OrleansPim.Gateway.Dav.Checks;

/// <summary>Checks COPY and MOVE before the commit: only a move removes its source, and only the named destination is replaced, if that is allowed.</summary>
/// <remarks>It does not see what a transfer to or from a share stores.</remarks>
internal sealed class TransferCheck(CheckedRequest request) : ResponseCheck(CheckKind.Change)
{
    private readonly CheckedTarget _source = request.Target;
    private readonly CheckedTarget? _destination = DavChecks.ReadTarget(request.Http.Request.Headers["Destination"].ToString().Trim());
    private readonly bool _isCopy = request.Http.Request.Method == "COPY";
    private readonly bool _mayOverwrite = request.Http.Request.Headers["Overwrite"].ToString().Trim() is not ("F" or "f");

    public override void Changing(ChangeRequest request, bool isAtOwner) => Require(request.Changes.All(IsRequested), "a change differs from the request");

    public override bool Begin(HttpResponse response) => false;

    private bool IsRequested(Change change) => change switch
    {
        MoveItem move => IsSource(move, move.Name) && IsDestination(move) && move.Copy == _isCopy && move.Overwrite == _mayOverwrite,
        TransferCollection transfer => (transfer.Collection, transfer.Destination) == (_source.Listed, _destination?.Listed)
            && transfer.Copy == _isCopy && transfer.Overwrite == _mayOverwrite,
        DeleteItem deletion => !_isCopy && IsSource(deletion, deletion.Name),

        // A photo replaces a folder.
        DeleteCollection => _mayOverwrite && change.Collection == _destination?.Listed,
        _ => true,
    };

    private bool IsSource(Change change, ItemName name) => change.Collection == _source.Collection && name == _source.Item;

    // The address of a photo may end in a slash, like that of a folder.
    private bool IsDestination(MoveItem move) => move.Destination.Kind == CollectionKind.Photos
        ? _destination?.Listed == move.Destination with { Name = $"{move.Destination.Name}/{move.DestinationName.Value}".TrimStart('/') }
        : move.Destination == _destination?.Collection && move.DestinationName == _destination?.Item;
}

/// <summary>Checks the MOVE that ends a chunked upload, whose target is its destination: it stores only that file, and obeys Overwrite.</summary>
internal sealed class AssemblyCheck(CheckedRequest request) : ResponseCheck(CheckKind.Change)
{
    private readonly CheckedTarget _file = request.Target;
    private readonly bool _mustBeNew = request.Http.Request.Headers["Overwrite"].ToString().Trim() is "F" or "f";

    /// <summary>The destination of such a request; <see langword="null"/> for any other request.</summary>
    public static string? FindDestination(HttpRequest request) =>
        request.Method == "MOVE" && request.Path.StartsWithSegments("/remote.php/dav/uploads") ? request.Headers["Destination"].ToString().Trim() : null;

    public override void Changing(ChangeRequest request, bool isAtOwner) => Require(
        request.Changes is [PutItem put] && put.Collection == _file.Collection && put.Name == _file.Item && (put.MustNotExist || !_mustBeNew),
        "a change differs from the request");

    public override bool Begin(HttpResponse response) => false;
}
