namespace OrleansPim.Contracts.Sync;

/// <summary>Specifies which ETags a resync changes. A device downloads an item that it already has only if the ETag differs.</summary>
[GenerateSerializer, Alias("pim.ResyncTags")]
public enum ResyncTags
{
    /// <summary>Contacts, events and tasks get a new stamp. Photos keep their ETags.</summary>
    Renew = 1,

    /// <summary>All items get a new stamp, including photos and videos.</summary>
    RenewWithPhotos = 2,

    /// <summary>No item has a stamp afterwards, as before the first resync. Version 0.5.0 accepts only such ETags.</summary>
    Plain = 3,
}
