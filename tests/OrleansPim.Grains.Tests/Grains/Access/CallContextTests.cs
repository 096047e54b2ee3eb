using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Push;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Tests.Grains.Access;

/// <summary>Goal: version 0.5.0 and this one understand each other's call context. Method: a context with every member, against its wire form.</summary>
public sealed class CallContextTests
{
    private static readonly SubscriberId Ann = SubscriberId.Parse("ann");
    private static readonly DeviceId Phone = new("phone");

    private static readonly CallContext Full = new()
    {
        Credential = new CallerCredential(Ann, Phone, -7) { Browser = new RequestId(Guid.AllBitsSet), MailStamp = 9 },
        IsByStaff = true,
        IsForPhotos = true,
        FolderPath = "2026/07",
        AcceptsPartialMarks = true,
        Purpose = CallPurpose.Deletion,
        Upload = new UploadPosition(new ChunkId("ab"), 5),
        Omission = new PushOmission(Ann, Phone, PushOmission.All),
        EditedFields = [ProfileField.Name, ProfileField.Phone],
        OnlyCompletesDeletion = true,
        IsBound = true,
        IsForPerson = true,
        WasJustChecked = true,
    };

    // The first seven are released. A value of any other type than these three would fail on an older silo.
    private static readonly Dictionary<string, object> Wire = new()
    {
        ["pim.credential"] = "ann\nphone\n-7\nffffffffffffffffffffffffffffffff\n9",
        ["pim.by-staff"] = true,
        ["pim.purpose"] = 2,
        ["pim.upload"] = "ab\n5",
        ["pim.push-omission"] = "ann\nphone\n*",
        ["pim.profile-fields"] = 5,
        ["pim.completes-deletion"] = true,
        ["pim.bound"] = true,
        ["pim.photos"] = true,
        ["pim.person"] = true,
        ["pim.just-checked"] = true,
        ["pim.folder-path"] = "2026/07",
        ["pim.partial-marks"] = true,
    };

    [Fact]
    public void Every_member_has_a_key() => Assert.Equal(Wire.Count, typeof(CallContext).GetProperties().Count(member => member.CanWrite));

    [Fact]
    public void Context_is_written_as_the_previous_version_reads_it()
    {
        Full.Enter();
        Assert.Equal(Wire, RequestContext.Entries.ToDictionary());

        new CallContext().Enter();
        Assert.Empty(RequestContext.Entries);
    }

    [Fact]
    public void Context_is_read_as_the_previous_version_writes_it()
    {
        foreach (var (key, value) in Wire)
            RequestContext.Set(key, value);

        Assert.Equal(Full.EditedFields, CallContext.Current.EditedFields);
        Assert.Equal(Full, CallContext.Current with { EditedFields = Full.EditedFields });
    }

    [Theory, InlineData("ann\nphone"), InlineData(""), InlineData(7)]
    public void Malformed_credential_is_no_operator(object value)
    {
        RequestContext.Set("pim.credential", value);

        Assert.Equal(InvalidReason.Argument, Assert.Throws<InvalidException>(() => CallContext.Current).Reason);
    }
}
