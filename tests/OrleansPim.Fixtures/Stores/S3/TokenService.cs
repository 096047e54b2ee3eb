using OrleansPim.Tests.Stores.Azure;

namespace OrleansPim.Tests.Stores.S3;

/// <summary>The responses of a security token service (STS) for a <see cref="ScriptedServer"/>, as Amazon documents them.</summary>
internal static class TokenService
{
    /// <summary>A role.</summary>
    public const string Role = "arn:aws:iam::111122223333:role/pim";

    /// <summary>Returns a response with a key, whose session token is <c>session-of-ID</c>.</summary>
    public static string Key(string id) => ScriptedServer.Answer(
        "200 OK",
        string.Empty,
        "<AssumeRoleWithWebIdentityResponse xmlns=\"https://sts.amazonaws.com/doc/2011-06-15/\"><AssumeRoleWithWebIdentityResult><Credentials>"
        + $"<SessionToken>session-of-{id}</SessionToken><SecretAccessKey>secret</SecretAccessKey><AccessKeyId>{id}</AccessKeyId>"
        + "</Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>");

    /// <summary>Returns an error.</summary>
    public static string Error(string status, string code) =>
        ScriptedServer.Answer(status, string.Empty, $"<ErrorResponse><Error><Code>{code}</Code><Message>their text</Message></Error></ErrorResponse>");
}
