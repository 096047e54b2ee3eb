using System.Diagnostics;
using System.Text;
using OrleansPim.ClusterTests.Nodes;

namespace OrleansPim.ClusterTests.Hostile;

/// <summary>Sends one hostile request to one node, as often as asked. It checks each response, and keeps the lowest costs.</summary>
internal sealed class RequestTrial(HostileAccount account, HostileRequest request)
{
    /// <summary>How often the request was sent.</summary>
    public int Attempts { get; private set; }

    /// <summary>The least processor time that an attempt took.</summary>
    public TimeSpan Processor { get; private set; } = TimeSpan.MaxValue;

    /// <summary>The least that an attempt added to the node's memory, in bytes.</summary>
    public long Memory { get; private set; } = long.MaxValue;

    /// <summary>The first wrong response; <see langword="null"/> if there was none.</summary>
    public string? Problem { get; private set; }

    /// <summary>Sends the request once more, and returns its processor time.</summary>
    public async Task<TimeSpan> SendAsync()
    {
        if (Attempts == 0)
            await PrepareAsync();
        else
            await RestoreMovedSourceAsync();

        ProcessCost.ResetPeak(account.Node.Id);
        var before = ProcessCost.Read(account.Node.Id);
        var beganAt = Stopwatch.GetTimestamp();
        var (status, text) = await account.Connection.SendAsync(request);
        var after = ProcessCost.Read(account.Node.Id);
        var processor = after.Processor - before.Processor;
        if (request.Waits)
            processor -= await MeasureIdleAsync(Stopwatch.GetElapsedTime(beganAt));

        Problem ??= FindProblem(status, text);
        if (processor < Processor)
            Processor = processor;
        Memory = Math.Min(Memory, after.PeakBytes - before.PeakBytes);
        Attempts++;
        return processor;
    }

    private string? FindProblem(int status, string text)
    {
        var excerpt = text[..Math.Min(text.Length, 800)];
        var wasStoredBefore = Attempts > 0 && status is 204 or 405;
        if (!request.Statuses.Contains(status) && !wasStoredBefore)
            return $"{status}, not {string.Join(" or ", request.Statuses)}: {excerpt}";
        if (Attempts == 0 && !text.Contains(request.Contains, StringComparison.Ordinal))
            return $"no {request.Contains} in {excerpt}";
        if (text.Contains("Exception", StringComparison.Ordinal) || text.Contains("Set-Cookie", StringComparison.Ordinal))
            return excerpt;
        return null;
    }

    // Deletes what an earlier request may have stored at the same place, and stores what this one needs.
    private async Task PrepareAsync()
    {
        var words = Encoding.Latin1.GetString(request.Head).Split(' ');
        var target = words is ["PUT", var address, ..] ? address : null;
        foreach (var stored in new[] { target, request.Before?.Path }.OfType<string>())
            await account.Connection.SendAsync(HostileRequest.Of("forget", 204, "DELETE", stored, ""));
        if (request.Before is not var (path, body))
            return;

        var type = Path.GetExtension(path) switch
        {
            ".ics" => "text/calendar",
            ".vcf" => "text/vcard",
            _ => "image/jpeg",
        };
        var (status, text) = await account.Connection.SendAsync(HostileRequest.Of("before", 201, "PUT", path, body, $"Content-Type: {type}"));
        if (status != 201)
            Problem = $"what it needs was refused: {status} {text}";
    }

    private async Task RestoreMovedSourceAsync()
    {
        if (request.Head.AsSpan().StartsWith("MOVE "u8) && request.Before is var (source, content))
            await account.Connection.SendAsync(HostileRequest.Of("before", 201, "PUT", source, content));
    }

    private async Task<TimeSpan> MeasureIdleAsync(TimeSpan duration)
    {
        var before = ProcessCost.Read(account.Node.Id);
        await Task.Delay(duration, TestContext.Current.CancellationToken);
        return ProcessCost.Read(account.Node.Id).Processor - before.Processor;
    }
}

/// <summary>A subscriber who sends hostile requests, and the node that gets them.</summary>
internal sealed record HostileAccount(NodeProcess Node, RawConnection Connection)
{
    public static async Task<HostileAccount> AddAsync(NodeProcess node, string id)
    {
        var added = await node.Administration.AddSubscriberAsync(id, "phone", TestContext.Current.CancellationToken);
        return new HostileAccount(node, new RawConnection(node.Gateway, added.Id, added.Password));
    }
}
