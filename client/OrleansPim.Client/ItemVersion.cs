namespace OrleansPim.Client;

/// <summary>Specifies one of the two versions of an item that a past change has.</summary>
public enum ItemVersion
{
    /// <summary>The item before the change.</summary>
    Before = 0,

    /// <summary>The item after the change.</summary>
    After = 1,
}
