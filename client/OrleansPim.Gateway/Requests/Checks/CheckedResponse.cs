using System.Buffers;
using System.IO.Pipelines;
using Microsoft.AspNetCore.Http.Features;

namespace OrleansPim.Gateway.Requests.Checks;

/// <summary>Stands between a handler and the connection, and sends only what the request's check has passed.</summary>
/// <remarks>
/// A short response is held back whole, so that it can still become a 503. Of a longer one, at least the last byte is held back until the check has ended,
/// so a client never sees a complete response that failed. After a finding (a mismatch), further output is dropped. For one request; not thread-safe.
/// </remarks>
internal sealed class CheckedResponse : PipeWriter, IHttpResponseBodyFeature, IHttpRequestLifetimeFeature
{
    /// <summary>How many bytes are collected before any are sent.</summary>
    public const int HeldLength = 32 * 1024;

    private const int FirstLength = 16 * 1024;

    /// <summary>The server copies what is written, so more than this is sent in slices.</summary>
    private const int SliceLength = 128 * 1024;

    /// <summary>A longer buffer, which only a long item in a report needs, is left to the garbage collector.</summary>
    private const int LongestPooled = 256 * 1024;

    private readonly CheckedRequest _request;
    private readonly IHttpResponseBodyFeature _body;
    private readonly IHttpRequestLifetimeFeature _lifetime;
    private byte[] _buffer = [];
    private int _length;
    private int _scanned;
    private int _unflushed;
    private bool? _isHolding;
    private bool _isAborted;

    private CheckedResponse(CheckedRequest request)
    {
        _request = request;
        _body = request.Http.Features.GetRequiredFeature<IHttpResponseBodyFeature>();
        _lifetime = request.Http.Features.GetRequiredFeature<IHttpRequestLifetimeFeature>();
    }

    public Stream Stream => field ??= AsStream(leaveOpen: true);

    public PipeWriter Writer => this;

    public CancellationToken RequestAborted { get => _lifetime.RequestAborted; set => _lifetime.RequestAborted = value; }

    public override bool CanGetUnflushedBytes => true;

    public override long UnflushedBytes => _isHolding == false ? _body.Writer.UnflushedBytes : _unflushed;

    private ResponseCheck Check => _request.Check!;

    // The first use is the handler's first write, so the status and the headers are set.
    private bool IsHolding => _isHolding ??= Check.Begin(_request.Http.Response) || Check.Finding is not null;

    /// <summary>Runs a handler. If the check has a finding afterwards, the response is either untouched or aborted.</summary>
    public static async Task RunAsync(CheckedRequest request, RequestDelegate answer)
    {
        var (response, features) = (new CheckedResponse(request), request.Http.Features);
        try
        {
            features.Set<IHttpResponseBodyFeature>(response);
            features.Set<IHttpRequestLifetimeFeature>(response);
            try
            {
                await answer(request.Http);
            }
            finally
            {
                features.Set(response._body);
                features.Set(response._lifetime);
            }

            await response.EndAsync();
        }
        finally
        {
            response._length = 0;
            response.Resize(0);
        }
    }

    /// <summary>Records the abort, so that the incomplete response does not fail its check. The server cancels the request's token only later.</summary>
    public void Abort()
    {
        _isAborted = true;
        _lifetime.Abort();
    }

    public override Memory<byte> GetMemory(int sizeHint = 0)
    {
        if (!IsHolding)
            return _body.Writer.GetMemory(sizeHint);
        if (_buffer.Length - _length < Math.Max(sizeHint, 1))
            Resize(Math.Max(_length + sizeHint, Math.Max(2 * _buffer.Length, FirstLength)));
        return _buffer.AsMemory(_length);
    }

    public override Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;

    public override void Advance(int bytes)
    {
        if (IsHolding)
            (_length, _unflushed) = (_length + bytes, _unflushed + bytes);
        else
            _body.Writer.Advance(bytes);
    }

    public override ValueTask<FlushResult> WriteAsync(ReadOnlyMemory<byte> source, CancellationToken cancellationToken)
    {
        if (!IsHolding)
            return _body.Writer.WriteAsync(source, cancellationToken);
        source.CopyTo(GetMemory(source.Length));
        Advance(source.Length);
        return FlushAsync(cancellationToken);
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken)
    {
        if (!IsHolding)
            return _body.Writer.FlushAsync(cancellationToken);
        _unflushed = 0;
        return _length < HeldLength ? default : ReleaseAsync(cancellationToken);
    }

    public override void CancelPendingFlush() => _body.Writer.CancelPendingFlush();

    public override void Complete(Exception? exception = null)
    {
        // The response ends when its handler has returned and the check has passed.
    }

    public Task StartAsync(CancellationToken cancellationToken) => IsHolding ? Task.CompletedTask : _body.StartAsync(cancellationToken);

    public Task SendFileAsync(string path, long offset, long? count, CancellationToken cancellationToken) =>
        SendFileFallback.SendFileAsync(Stream, path, offset, count, cancellationToken);

    public void DisableBuffering() => _body.DisableBuffering();

    Task IHttpResponseBodyFeature.CompleteAsync() => Task.CompletedTask;

    private async ValueTask<FlushResult> ReleaseAsync(CancellationToken cancellationToken)
    {
        if (Check.Finding is null && !_isAborted)
            _scanned += Check.Scan(_buffer.AsSpan(_scanned, _length - _scanned));
        if (Check.Finding is not null || _isAborted)
        {
            (_length, _scanned) = (0, 0);
            if (_request.Http.Response.HasStarted)
                Abort();
        }
        else if (_scanned > 1)
        {
            var sent = _scanned - 1;
            await SendAsync(sent, cancellationToken);
            _buffer.AsSpan(sent, _length - sent).CopyTo(_buffer);
            (_length, _scanned) = (_length - sent, 1);
            if (_buffer.Length > LongestPooled)
                Resize(_length);
        }

        return new FlushResult(isCanceled: false, isCompleted: _isAborted);
    }

    private async ValueTask EndAsync()
    {
        if (_isAborted || RequestAborted.IsCancellationRequested || !IsHolding)
            return;
        if (Check.Finding is null)
            Check.End(_buffer.AsSpan(_scanned, _length - _scanned));
        if (Check.Finding is null)
            await SendAsync(_length, CancellationToken.None);
    }

    private async ValueTask SendAsync(int length, CancellationToken cancellationToken)
    {
        for (var start = 0; start < length && !_isAborted; start += SliceLength)
        {
            var slice = _buffer.AsMemory(start, Math.Min(SliceLength, length - start));

            // Without a length, the bytes are written and then flushed, because compression is chosen by the bytes that wait for the first flush.
            var hasLength = _request.Http.Response.ContentLength is not null;
            if (!hasLength)
                _body.Writer.Write(slice.Span);
            var result = await (hasLength ? _body.Writer.WriteAsync(slice, cancellationToken) : _body.Writer.FlushAsync(cancellationToken));
            if (result.IsCompleted)
                _isAborted = true;
        }
    }

    private void Resize(int capacity)
    {
        var former = _buffer;
        _buffer = capacity > LongestPooled ? new byte[capacity] : ArrayPool<byte>.Shared.Rent(capacity);
        former.AsSpan(0, _length).CopyTo(_buffer);
        if (former.Length <= LongestPooled)
            ArrayPool<byte>.Shared.Return(former);
    }
}
