package io.defradb.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonIndentTest {
  /** Indentation multiplies the length, and a command has little memory. */
  @Test
  void givenALargeAnswer_whenIndented_thenItIsNeverHeldAsAWhole() throws IOException {
    List<Integer> parts = new ArrayList<>();
    var out =
        new OutputStream() {
          @Override
          public void write(int octet) {
            parts.add(1);
          }

          @Override
          public void write(byte[] octets, int offset, int length) {
            parts.add(length);
          }
        };
    String json = "[" + "{\"a\":1},".repeat(100_000) + "0]";
    JsonIndent.write(json.getBytes(StandardCharsets.US_ASCII), out);
    assertThat(parts).hasSizeBetween(10, 100).allMatch(length -> length < json.length() / 10);
  }
}
