package io.defradb.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.http.HttpTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Flow.Subscription;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class StreamingBodyTest {
  private final StreamingBody body =
      new StreamingBody(System.nanoTime() + Duration.ofHours(1).toNanos());
  private final AtomicBoolean isCancelled = new AtomicBoolean();
  private final Subscription subscription =
      new Subscription() {
        @Override
        public void request(long count) {}

        @Override
        public void cancel() {
          isCancelled.set(true);
        }
      };

  private static ByteBuffer part(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  @Test
  void partsAreReadAsOneAndTheConnectionIsKept() throws IOException {
    body.onSubscribe(subscription);
    body.onNext(List.of(part("a"), part(""), part("bc")));
    body.onNext(List.of(part("d")));
    body.onComplete();
    assertThat(body.readAllBytes()).asString(StandardCharsets.UTF_8).isEqualTo("abcd");
    assertThat(body.read()).isEqualTo(-1);
    body.close();
    assertThat(isCancelled).isFalse();
  }

  @Test
  void givenABodyThatIsCutOff_whenRead_thenWhatCameIsFollowedByTheReason() throws IOException {
    body.onNext(List.of(part("a")));
    body.onError(new IOException("reset"));
    assertThat(body.read()).isEqualTo('a');
    assertThatThrownBy(body::read).isInstanceOf(IOException.class).hasMessage("reset");
  }

  @Test
  void givenAReaderThatIsInterrupted_whenItWaits_thenItWaitsNoMore() {
    Thread.currentThread().interrupt();
    assertThatThrownBy(body::read).isInstanceOf(InterruptedIOException.class);
  }

  @Test
  void givenNothingInTime_whenRead_thenTheConnectionIsLetGo() {
    try (var late = new StreamingBody(System.nanoTime())) {
      late.onSubscribe(subscription);
      assertThatThrownBy(late::read).isInstanceOf(HttpTimeoutException.class);
    }
    assertThat(isCancelled).isTrue();
  }
}
