namespace OrleansPim.Replication.Register;

/// <summary>The newest remaining record of an undecided register (rule V2e). An undecided blank keeps a copy of it.</summary>
/// <remarks>
/// The copy is not a vote, and proposers ignore it, because it may lack the last acknowledged value. It keeps the remaining data in more than one region until
/// an operator accepts the loss.
/// </remarks>
internal static class RegisterRemains
{
    /// <summary>Returns the newest record with a value, including the copies in undecided blanks.</summary>
    /// <returns><see langword="null"/> if no record has a value.</returns>
    public static RegisterRecord? FindNewest(IEnumerable<RegisterRecord?> records) =>
        records.Select(record => record is { IsUndecided: true } ? Read(record) : record)
            .OfType<RegisterRecord>().Where(record => !record.IsBlank).MaxBy(record => record.Accepted);

    /// <summary>
    /// Selects the record from which a forced recovery continues: the newest value, or else an undecided blank, which shows that a value may have existed.
    /// </summary>
    public static RegisterRecord GoOnFrom(IReadOnlyCollection<RegisterRecord> records) =>
        FindNewest(records) ?? records.FirstOrDefault(record => record.IsUndecided) ?? records.First();

    /// <summary>Marks a blank as undecided, and stores the copy in it.</summary>
    /// <param name="blank">The blank. Its promise is kept.</param>
    /// <param name="left">The newest remaining record. It is omitted if it does not fit into a payload.</param>
    public static RegisterRecord Keep(RegisterRecord blank, RegisterRecord? left)
    {
        var hasRoom = left is not null && RegisterRecordCodec.Measure(left) <= RegisterRecord.MaximumPayloadLength;
        return blank with { IsUndecided = true, Payload = hasRoom ? RegisterRecordCodec.ToBytes(left!) : default };
    }

    // The copy has no seal of its own, because the blank's seal covers it.
    private static RegisterRecord? Read(RegisterRecord undecided) =>
        RegisterRecordCodec.TryRead(undecided.Payload, undecided.Name, out var left) == RecordDamage.None ? left : null;
}
