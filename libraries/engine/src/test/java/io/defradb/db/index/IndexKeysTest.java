package io.defradb.db.index;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.multiformats.Bytes;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class IndexKeysTest {
  @Test
  void givenAKeyThatCouldNotBeMade_whenTheNextIs_thenItIsAsEver() {
    var keys = new IndexKeys(new byte[32]);
    List<Bytes> values = List.of(Bytes.hex("03"));
    byte[] before = keys.marker(1, 2, values);

    assertThatThrownBy(() -> keys.marker(1, 2, Collections.singletonList(null)))
        .isInstanceOf(NullPointerException.class);

    assertThat(keys.marker(1, 2, values)).isEqualTo(before);
  }
}
