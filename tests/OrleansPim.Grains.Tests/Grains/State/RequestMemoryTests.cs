using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.State;

namespace OrleansPim.Tests.Grains.State;

/// <summary>Goal: the shortcuts for distinct ids change no result. Method: compare with a list, with and without repeated ids, beyond the limit.</summary>
public sealed class RequestMemoryTests
{
    [Theory, InlineData(0), InlineData(2), InlineData(300)]
    public void Memory_and_its_builder_keep_the_newest_answer_of_the_newest_requests(int repeatsPerThousand)
    {
        var (random, model) = (new Random(repeatsPerThousand), new List<(RequestId Id, long Sequence)>());
        var (memory, builder) = (RequestMemory.Empty, new RequestMemory.Builder());
        for (var sequence = 1; sequence <= 3 * RequestId.Remembered; sequence++)
        {
            var number = random.Next(1_000) < repeatsPerThousand ? random.Next(1, sequence + 1) : sequence;
            var id = new RequestId(new Guid(number, 0, 0, new byte[8]));
            model.RemoveAll(request => request.Id == id);
            model.Add((id, sequence));
            model.RemoveRange(0, Math.Max(0, model.Count - RequestId.Remembered));
            memory = memory.Add(id, sequence, BitConverter.GetBytes((long)sequence));
            builder.Add(id, sequence, BitConverter.GetBytes((long)sequence));
            if (sequence % 700 == 0)
                memory = memory.Pack();
            if (sequence % 64 > 1)
                continue;

            Assert.Equal(model.Select(request => request.Sequence), SequencesOf(memory));
            Assert.Equal(model.Select(request => request.Sequence), SequencesOf(builder.Build()));
        }
    }

    private static IEnumerable<long> SequencesOf(RequestMemory memory) => memory.ToRecords().Select(record => BitConverter.ToInt64(record.Span));
}
