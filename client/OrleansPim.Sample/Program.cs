using OrleansPim.Client;
using OrleansPim.Sample;

var builder = WebApplication.CreateBuilder(args);
builder.AddOrleansPim();
var app = builder.Build();
app.MapHealthChecks("/health");
app.MapFrontEnd();
await app.RunAsync();
