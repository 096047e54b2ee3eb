using System.Text;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Import;

/// <summary>Records in the ledger that an import has stored only a part of its file, so that every gateway can say so, even after a crash.</summary>
/// <remarks>The record is a property of the root photo folder, which contact and calendar clients do not poll. A completed import removes it.</remarks>
/// <param name="File">The file.</param>
/// <param name="Choices">The form fields that say how it is imported.</param>
/// <param name="Gateway">The <see cref="GatewayOf"/> that runs the import.</param>
/// <param name="At">When the record was last renewed.</param>
/// <param name="Items">How many items were done by then.</param>
/// <param name="Percent">The same progress as a percentage of an archive, if it is known.</param>
internal sealed record UnfinishedImport(KeptFile File, Dictionary<string, string> Choices, string Gateway, DateTimeOffset At, int Items, int? Percent)
{
    public static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(15);

    /// <summary>After this time without a renewal, another gateway's import counts as interrupted.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(2);

    private const string Prefix = "{urn:orleanspim}import-";

    /// <summary>Identifies this gateway, also after a restart.</summary>
    public static string GatewayOf(Visit visit) => $"{Environment.MachineName}:{visit.Http.Connection.LocalPort}";

    public static IEnumerable<UnfinishedImport> All(Visit visit) =>
        visit.Info.Collections.Where(collection => collection.Id == CollectionId.Photos).SelectMany(collection => collection.Properties)
            .Where(property => property.Key.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(property => visit.Supplies.Envelope.Open<UnfinishedImport>(PurposeOf(visit), property.Value)).OfType<UnfinishedImport>();

    /// <summary>Removes the record of a file.</summary>
    /// <returns>The sequence of the entry; 0 if there is none.</returns>
    public static Task<long> RemoveAsync(ImportCall call, string name) => TryCommitAsync(call, ChangeOf(name, null));

    /// <summary>Stores or renews the record.</summary>
    /// <inheritdoc cref="RemoveAsync"/>
    public Task<long> SaveAsync(Visit visit, ImportCall call) => TryCommitAsync(call, ToChange(visit));

    /// <summary>The change that stores the record.</summary>
    public Change ToChange(Visit visit) => ChangeOf(File.Name, visit.Supplies.Envelope.Close(PurposeOf(visit), this));

    private static string PurposeOf(Visit visit) => $"unfinished import {visit.Subscriber.Id}";

    private static PutCollectionProperties ChangeOf(string name, string? value) => new()
    {
        Collection = CollectionId.Photos,
        Properties = new Dictionary<string, string?> { [Prefix + ForeignUid.Of(Encoding.UTF8.GetBytes(name))] = value },
    };

    private static async Task<long> TryCommitAsync(ImportCall call, Change change)
    {
        try
        {
            return (await call.Subscriber.ChangeAsync(call.Device, [change], call.Cancellation)).Sequence;
        }
        catch (InvalidException refusal) when (ImportFailure.IsOfItem(refusal))
        {
            // An account at one of its limits imports without the record.
            return 0;
        }
    }
}
