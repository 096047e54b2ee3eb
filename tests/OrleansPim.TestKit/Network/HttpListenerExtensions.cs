using System.Net;

namespace OrleansPim.TestKit.Network;

/// <summary>Accepts requests without hanging when the listener is closed.</summary>
internal static class HttpListenerExtensions
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>Waits for the next request. <see cref="HttpListener.GetContextAsync"/> alone never ends if it is called while the listener closes.</summary>
    /// <exception cref="ObjectDisposedException">The listener was closed.</exception>
    public static async Task<HttpListenerContext> AcceptAsync(this HttpListener listener)
    {
        var request = listener.GetContextAsync();
        while (await Task.WhenAny(request, Task.Delay(CheckInterval, TimeProvider.System)) != request)
            ObjectDisposedException.ThrowIf(!listener.IsListening, listener);
        return await request;
    }
}
