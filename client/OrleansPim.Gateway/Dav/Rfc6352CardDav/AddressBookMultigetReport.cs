using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc6352CardDav;

/// <summary>addressbook-multiget.</summary>
internal sealed class AddressBookMultigetReport(PropertyContextSource contexts)
    : MultigetReport(CollectionKind.AddressBook, contexts)
{
    public override PropertyName Name { get; } = PropertyName.CardDav("addressbook-multiget");

    protected override ValueTask<IBodySelection?> ReadDataAsync(DavCall call, DavElement body, PropertySelection selection) =>
        ValueTask.FromResult(AddressData.Read(call, selection));
}
