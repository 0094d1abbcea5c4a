package io.defradb.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.error.DefraException;
import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SnapshotStreamTest {
  @ParameterizedTest
  @ValueSource(strings = {"[]", "{\"feedId\":"})
  void givenAnAnswerThatIsNoSnapshot_whenOpened_thenItsConnectionIsLetGo(String answer) {
    var isClosed = new AtomicBoolean();
    var body =
        new ByteArrayInputStream(answer.getBytes(StandardCharsets.UTF_8)) {
          @Override
          public void close() {
            isClosed.set(true);
          }
        };
    assertThatThrownBy(() -> SnapshotStream.open(new ObjectMapper(), body, (id, image) -> null))
        .isInstanceOf(DefraException.class)
        .hasMessageContaining("the snapshot was truncated");
    assertThat(isClosed).isTrue();
  }
}
