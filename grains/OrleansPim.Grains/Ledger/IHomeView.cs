namespace OrleansPim.Grains.Ledger;

/// <summary>One silo's choice of a home silo for every subscriber. Immutable.</summary>
internal interface IHomeView
{
    /// <summary>Views with the same fingerprint choose the same homes.</summary>
    ulong Fingerprint { get; }

    /// <summary>Returns a subscriber's home; <see langword="null"/> if no silo is active.</summary>
    SiloAddress? HomeOf(string subscriber);
}
