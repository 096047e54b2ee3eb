using System.Runtime.CompilerServices;
using OrleansPim.Gateway.Mail;
using OrleansPim.Gateway.Outbound;
using OrleansPim.Gateway.Push;

// Version 0.2 had these types in this assembly. Programs that were compiled against it find them in OrleansPim.Outbound.
[assembly: TypeForwardedTo(typeof(MailException))]
[assembly: TypeForwardedTo(typeof(MailOptions))]
[assembly: TypeForwardedTo(typeof(MailSender))]
[assembly: TypeForwardedTo(typeof(MailServiceCollectionExtensions))]
[assembly: TypeForwardedTo(typeof(OutboundOptions))]
[assembly: TypeForwardedTo(typeof(PushOptions))]
[assembly: TypeForwardedTo(typeof(PushServiceCollectionExtensions))]
