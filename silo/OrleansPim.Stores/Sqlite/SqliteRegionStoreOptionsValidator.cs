using Microsoft.Extensions.Options;

namespace OrleansPim.Stores.Sqlite;

/// <summary>Validates the options when the host starts.</summary>
[OptionsValidator]
public sealed partial class SqliteRegionStoreOptionsValidator : IValidateOptions<SqliteRegionStoreOptions>;
