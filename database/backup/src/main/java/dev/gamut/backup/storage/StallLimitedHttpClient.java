package dev.gamut.backup.storage;

import dev.gamut.base.Text;
import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import software.amazon.awssdk.http.AbortableInputStream;
import software.amazon.awssdk.http.ExecutableHttpRequest;
import software.amazon.awssdk.http.HttpExecuteRequest;
import software.amazon.awssdk.http.HttpExecuteResponse;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;

/// Aborts an HTTP exchange that stops making progress, without limiting its duration. Thread-safe.
///
/// Socket writes have no timeout, and closing a TLS socket waits for a blocked write. Each exchange
/// therefore runs on a virtual thread, whose interruption closes the underlying socket.
final class StallLimitedHttpClient implements SdkHttpClient {
  /// A transfer of fewer bytes within the limit is not progress.
  private static final int PROGRESS_BYTES_MIN = 32;

  /// Far above a listing of 1,000 keys, which is the largest response that is not an object.
  private static final int DOCUMENT_BYTES_MAX = 16 << 20;

  private final SdkHttpClient transport;
  private final Duration limit;
  private final Consumer<String> progress;

  /// @param transport must have `limit` as its read timeout, which ends a silent download
  /// @param progress is notified of stalls, because the SDK retries them silently
  StallLimitedHttpClient(SdkHttpClient transport, Duration limit, Consumer<String> progress) {
    this.transport = transport;
    this.limit = limit;
    this.progress = progress;
  }

  @Override
  public ExecutableHttpRequest prepareRequest(HttpExecuteRequest request) {
    return new Exchange(request);
  }

  @Override
  public String clientName() {
    return transport.clientName();
  }

  @Override
  public void close() {
    transport.close();
  }

  private final class Exchange implements ExecutableHttpRequest {
    private final HttpExecuteRequest request;
    private final FutureTask<HttpExecuteResponse> task = new FutureTask<>(this::execute);
    private volatile long progressNanos = System.nanoTime();

    Exchange(HttpExecuteRequest request) {
      this.request = request;
    }

    @Override
    public HttpExecuteResponse call() throws IOException {
      Thread.ofVirtual().name("s3-request").start(task);
      try {
        while (true) {
          try {
            return task.get(remainingNanos(), TimeUnit.NANOSECONDS);
          } catch (TimeoutException _) {
            requireProgress();
          }
        }
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted while waiting for a response");
      } catch (ExecutionException e) {
        switch (e.getCause()) {
          case IOException cause -> throw cause;
          case RuntimeException cause -> throw cause;
          case Error cause -> throw cause;
          case null, default -> throw new IOException(e);
        }
      } finally {
        abort();
      }
    }

    @Override
    public void abort() {
      task.cancel(true);
    }

    private HttpExecuteResponse execute() throws IOException {
      SdkHttpRequest head = request.httpRequest();
      HttpExecuteRequest.Builder watched = HttpExecuteRequest.builder().request(head);
      request
          .contentStreamProvider()
          .ifPresent(body -> watched.contentStreamProvider(() -> new Body(body.newStream())));
      HttpExecuteResponse response = transport.prepareRequest(watched.build()).call();
      progressNanos = System.nanoTime();
      if (response.responseBody().isEmpty()) {
        return response;
      }
      InputStream body = new Body(response.responseBody().get());
      boolean isObject =
          head.method() == SdkHttpMethod.GET
              && head.firstMatchingRawQueryParameter("list-type").isEmpty()
              && response.httpResponse().isSuccessful();
      return HttpExecuteResponse.builder()
          .response(response.httpResponse())
          .responseBody(AbortableInputStream.create(isObject ? body : readDocument(body)))
          .build();
    }

    /// Reads a body ahead of the SDK's parser, which reports network failures as syntax errors.
    private static InputStream readDocument(InputStream body) throws IOException {
      try (body) {
        byte[] document = body.readNBytes(DOCUMENT_BYTES_MAX);
        if (body.read() >= 0) {
          throw new IOException("the response exceeds " + Text.size(DOCUMENT_BYTES_MAX));
        }
        return new ByteArrayInputStream(document);
      }
    }

    private long remainingNanos() {
      return limit.toNanos() - (System.nanoTime() - progressNanos);
    }

    private void requireProgress() throws SocketTimeoutException {
      if (remainingNanos() <= 0) {
        throw stalled();
      }
    }

    private SocketTimeoutException stalled() {
      SdkHttpRequest head = request.httpRequest();
      String problem =
          Text.format(
              "%s %s timed out after %d s without progress",
              head.method(), head.encodedPath(), limit.toSeconds());
      progress.accept(problem);
      return new SocketTimeoutException(problem);
    }

    /// A request or response body that records the progress of its transfer.
    private final class Body extends FilterInputStream {
      private int unrecordedBytes;

      Body(InputStream content) {
        super(content);
      }

      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
      }

      @Override
      public int read(byte[] bytes, int offset, int length) throws IOException {
        int count;
        try {
          count = in.read(bytes, offset, length);
        } catch (SocketTimeoutException _) {
          throw stalled();
        }
        unrecordedBytes += count;
        if (count < 0 || unrecordedBytes >= PROGRESS_BYTES_MIN) {
          unrecordedBytes = 0;
          progressNanos = System.nanoTime();
        }
        requireProgress();
        return count;
      }
    }
  }
}
