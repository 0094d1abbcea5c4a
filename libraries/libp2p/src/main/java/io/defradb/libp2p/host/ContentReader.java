package io.defradb.libp2p.host;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.transport.EventLoop;
import io.defradb.multiformats.Bytes;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** Reads a libp2p stream to its end into one byte array, with a size limit and a timeout. */
final class ContentReader implements StreamReader {
  private final Stream stream;
  private final int bytesMax;
  private final ByteArrayOutputStream content = new ByteArrayOutputStream();
  private final CompletableFuture<Bytes> result = new CompletableFuture<>();

  private ContentReader(Stream stream, int bytesMax) {
    this.stream = stream;
    this.bytesMax = bytesMax;
  }

  static CompletableFuture<Bytes> read(Stream stream, int bytesMax, Duration limit) {
    var reader = new ContentReader(stream, bytesMax);
    EventLoop loop = stream.connection().loop();
    loop.run(() -> {
      EventLoop.Timer timer =
          ProgressTimeout.start(
              stream.connection(),
              limit,
              () -> reader.refuse(ErrorCode.PEER_TIMEOUT, "the peer did not finish in time"));
      var _ = reader.result.whenComplete((bytes, failure) -> timer.cancel());
      stream.read(reader);
    });
    return reader.result;
  }

  private void refuse(ErrorCode code, String text) {
    stream.reset();
    result.completeExceptionally(new DefraException(code, text));
  }

  @Override
  public void data(Bytes bytes) {
    if (bytes.length() > bytesMax - content.size()) {
      refuse(ErrorCode.TOO_LARGE, "the peer sent more than the limit");
      return;
    }
    content.writeBytes(bytes.unsafeArray());
    try {
      stream.setRetainedBytes(content.size());
    } catch (DefraException exhausted) {
      result.completeExceptionally(exhausted);
      throw exhausted; // resets the stream
    }
  }

  @Override
  public void end() {
    stream.setRetainedBytes(0);
    result.complete(Bytes.wrap(content.toByteArray()));
  }

  @Override
  public void failed(DefraException failure) {
    result.completeExceptionally(failure);
  }
}
