namespace OrleansPim.Silo.Vault;

/// <summary>The vault's recorded location is empty or missing, and no operator has asked for a new vault there.</summary>
/// <param name="place">The vault.</param>
internal sealed class VaultGoneException(string place) : Exception(
    $"The vault {place} is gone: its storage location is empty or missing. Mount its disk or restore it, and the next backup run continues. "
    + "Only if it is permanently lost, start a new vault from the regions' data: pim vault run --new");
