namespace OrleansPim.Contracts.Sharing;

/// <summary>Specifies the recipient's answer to a share. The numeric values are stored.</summary>
[GenerateSerializer, Alias("pim.ShareState")]
public enum ShareState
{
    /// <summary>The recipient has not answered yet.</summary>
    Invited = 1,

    /// <summary>The recipient accepted, and the collection appears on their devices.</summary>
    Accepted = 2,

    /// <summary>The recipient declined.</summary>
    Declined = 3,

    /// <summary>The recipient removed the collection from their devices.</summary>
    Left = 4,
}
