using System.Text;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>Windows' code pages, which MimeKit finds only if they are registered for the whole process. Thread-safe.</summary>
/// <remarks>The XML parser then accepts them too. It reserves memory by counting ASCII characters, so the pages of EBCDIC are left out.</remarks>
internal sealed class MailCodePages : EncodingProvider
{
    public override Encoding? GetEncoding(int codepage) => IfLikeAscii(CodePagesEncodingProvider.Instance.GetEncoding(codepage));

    public override Encoding? GetEncoding(string name) => IfLikeAscii(CodePagesEncodingProvider.Instance.GetEncoding(name));

    private static Encoding? IfLikeAscii(Encoding? encoding) => encoding?.GetBytes("<=") is [(byte)'<', (byte)'='] ? encoding : null;
}
