using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>The gateway, the portal and the sample call with the client of a sign-in. Each use of an operator's rights is listed with its reason.</summary>
/// <remarks>The silo and Outbound name the operator's client. Only <c>CallContext</c> uses Orleans' request context.</remarks>
internal sealed class FrontEndsSignIn : ISourceRule
{
    private const string Path = "client/OrleansPim.Portal/One.cs";
    private const string OperatorAdvice = "Use the request's client, or list this file in FrontEndsSignIn with the reason for an operator's rights.";

    private static readonly Dictionary<string, string> ServiceCalls = new()
    {
        ["SchedulingSupport"] = "tells a share's recipient whether the owner's account offers scheduling",
        ["LinkEndpoint"] = "serves a secret calendar URL",
        ["LinkEndpoints"] = "serves a one-time link",
        ["AppSignInEndpoints"] = "exchanges an app's one-time link for a password",
        ["OneTimeLinks"] = "looks a one-time link up",
        ["MailedInvitationEndpoints"] = "serves a guest's token",
        ["Redemptions"] = "exchanges a secret for a password",
        ["MailSignInEndpoints"] = "exchanges a mailed link for a session",
        ["SignInMailer"] = "mails a link to somebody who cannot sign in",
        ["Sessions"] = "begins and ends sessions, and explains why one has ended",
        ["SubscriberProvider"] = "exchanges an identity provider's token for a credential",
        ["DeletionMessenger"] = "warns the owner, outside any request",
    };

    public IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Path, "class One { object Go() => client.GetOrdersAsync(id, stop); }"),
        new(Path, "class One { object Go() => client.Operator.Subscriber(id); }"),
        new(Path, "class One(PimOperatorClient client);"),
        new(Path, "class One { object Go() => client.Create(id, client.Policy); }"),
        new(Path, "class One { void Go() => CallContext.DropCredential(); }"),
        new(Path, "class One { object Go() => visit.Subscriber.AsService(id); }"),
        new("silo/OrleansPim.Silo/One.cs", "class One { void Go() => RequestContext.Set(key, value); }"),
    ];

    public bool Covers(SourceFile file) => file.IsProduct && file.BaseName != "CallContext";

    public IEnumerable<Finding> Check(SourceFile file) =>
        from name in file.Nodes<IdentifierNameSyntax>()
        let advice = name.Identifier.Text == "RequestContext" ? "Add a member to CallContext."
            : IsFrontEnd(file) || IsService(file) ? AdviceFor(name, file) : null
        where advice is not null
        select file.At(name, advice);

    private static bool IsFrontEnd(SourceFile file) => file.Path.Split('/')[1] is "OrleansPim.Gateway" or "OrleansPim.Portal" or "OrleansPim.Sample";

    private static bool IsService(SourceFile file) => file.Path.Split('/')[1] is "OrleansPim.Silo" or "OrleansPim.Outbound";

    private static string? AdviceFor(IdentifierNameSyntax name, SourceFile file)
    {
        var access = name.Parent is MemberAccessExpressionSyntax member && member.Name == name ? member : null;
        var (target, arguments) = ($"{access?.Expression}".Split('.')[^1], (access?.Parent as InvocationExpressionSyntax)?.ArgumentList.Arguments.Count);
        return (name.Identifier.Text, arguments) switch
        {
            ("GetOrdersAsync", 2) when target != "Operator" =>
                "This has an operator's rights. Use the request's client, with OrdersOfAsync, or PimClient.Operator.",
            _ when IsService(file) => null,
            ("DropCredential", 0) => "The credential belongs to the client. Use PimClient.Bind.",
            ("Operator" or "Policy", null) when target is "client" or "_client" && !ServiceCalls.ContainsKey(file.BaseName) => OperatorAdvice,
            ("PimOperatorClient" or "AsService", _) when !ServiceCalls.ContainsKey(file.BaseName) => OperatorAdvice,
            _ => null,
        };
    }
}
