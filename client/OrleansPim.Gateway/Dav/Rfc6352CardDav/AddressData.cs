using System.Buffers;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc6352CardDav;

/// <summary>The <c>address-data</c> of a report (RFC 6352 section 10.4).</summary>
internal static class AddressData
{
    public static readonly PropertyName Name = PropertyName.CardDav("address-data");
    private static readonly PropertyName Prop = PropertyName.CardDav("prop");

    /// <summary>Reads which parts of the vCards are wanted.</summary>
    /// <returns><see langword="null"/> if they are not asked for.</returns>
    /// <exception cref="HttpRefusal">They are asked for in a form that we do not make.</exception>
    public static IBodySelection? Read(DavCall call, PropertySelection selection)
    {
        if (selection.Names.FirstOrDefault(property => property.Name == Name)?.Element is not { } element)
            return null;
        var version = element.Attribute("version");
        if (element.Attribute("content-type") is not (null or VCard.MediaType) || version is not (null or "3.0" or "4.0"))
        {
            throw HttpRefusal.Refused(
                new Precondition(PropertyName.CardDav("supported-address-data-conversion")), "vCards are available only as text/vcard, version 3.0 or 4.0.");
        }
        var names = PartialProperties.Read(element.FindAll(Prop));
        IBodySelection form = version switch
        {
            "4.0" => NewerVCard.Instance,
            "3.0" => OlderVCard.Instance,
            _ => KnownClients.IsAppleContacts(call.Http.Request) ? OlderVCard.Instance : WholeBody.Instance,
        };
        return names.IsEmpty ? form : new PartialVCard(names, form);
    }
}

/// <summary>Some properties of a vCard, their lines as they were stored (RFC 6352 section 10.4.2).</summary>
/// <param name="names">The properties.</param>
/// <param name="form">Converts the card to the requested vCard version first.</param>
internal sealed class PartialVCard(PartialProperties names, IBodySelection form) : IBodySelection
{
    public ReadOnlyMemory<byte>? Apply(ReadOnlyMemory<byte> body)
    {
        if (form.Apply(body) is not { } whole)
            return null;
        try
        {
            var part = new ArrayBufferWriter<byte>();
            part.Write("BEGIN:VCARD\r\n"u8);
            foreach (var line in VCard.Read(whole).Lines)
            {
                // The version says how to read the rest, so it is there even if it was not asked for.
                var grouped = $"{line.Group}.{line.Name}";
                if (line.Name == "VERSION")
                    ContentLineWriter.WriteSource(part, line);
                else if (names.Contains(line.Name) || names.Contains(grouped))
                    names.Write(part, line, names.Contains(grouped) ? grouped : line.Name);
            }
            part.Write("END:VCARD\r\n"u8);
            return part.WrittenMemory;
        }
        catch (ContentFormatException)
        {
            return whole;
        }
    }
}
