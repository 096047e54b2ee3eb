using Azure.Storage.Blobs.Models;

namespace OrleansPim.Stores.Azure;

/// <summary>Collects what an account's responses reveal about settings that weaken the guarantees. An unknown setting causes no warning.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class AzureAccountFindings
{
    private volatile bool _isGeoRedundant;
    private volatile bool _lacksVersioning;

    /// <summary>One warning for each such setting, with its remedy.</summary>
    public IEnumerable<string> Warnings
    {
        get
        {
            if (_isGeoRedundant)
                yield return "Its storage account is geo-redundant. A failover can lose acknowledged writes undetected. Change the account to LRS or ZRS.";
            if (_lacksVersioning)
                yield return "Its storage account has blob versioning disabled, so an overwritten blob may be unrecoverable. Enable versioning.";
        }
    }

    /// <summary>Records the account's redundancy.</summary>
    public void SeeSku(SkuName sku) => _isGeoRedundant = sku is SkuName.StandardGrs or SkuName.StandardRagrs or SkuName.StandardGzrs or SkuName.StandardRagzrs;

    /// <summary>Records whether the response to a write had a version id.</summary>
    public void SeeWrite(bool isVersioned) => _lacksVersioning = !isVersioned;
}
