namespace OrleansPim.Silo.Vault;

/// <summary>Nothing is left where this process had its vault, and nobody has said that a new one may begin there.</summary>
/// <param name="place">The vault.</param>
internal sealed class VaultGoneException(string place) : Exception(
    $"The vault {place} is gone: its storage location is empty or missing. Mount its disk or restore it, and the next backup run continues. "
    + "Only if it is permanently lost, start a new vault from the regions' data: pim vault run --new");
