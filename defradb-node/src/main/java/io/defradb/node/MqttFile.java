package io.defradb.node;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.error.FileReason;
import io.defradb.fleet.mqtt.MqttSource;
import io.defradb.fleet.yaml.MqttReader;
import io.defradb.text.TextEncoding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Reads the broker of a single node from its file, and again when the file changes. Thread-safe.
 */
final class MqttFile {
  private static final long CHECK_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long BYTES_MAX = 1 << 20;

  private final Path path;
  private MqttSource source;
  private String text;
  private @Nullable DefraException failure;
  private long checkedNanos = System.nanoTime();

  /** Reads the file. Throws INVALID_CONFIG. */
  MqttFile(Path path) {
    this.path = path;
    this.text = read();
    this.source = parse(text);
  }

  /** Returns the content of the file. Throws INVALID_CONFIG while it is invalid. */
  synchronized MqttSource source() {
    if (System.nanoTime() - checkedNanos > CHECK_NANOS) {
      checkedNanos = System.nanoTime();
      try {
        String next = read();
        source = next.equals(text) ? source : parse(next);
        text = next;
        failure = null;
      } catch (DefraException invalid) {
        failure = invalid;
      }
    }
    if (failure != null) {
      throw failure;
    }
    return source;
  }

  private String read() {
    try {
      if (Files.size(path) > BYTES_MAX) {
        throw invalid("it is larger than 1 MiB");
      }
      return TextEncoding.read(path);
    } catch (IOException unreadable) {
      throw invalid(FileReason.of(unreadable));
    }
  }

  private MqttSource parse(String yaml) {
    try {
      return MqttReader.parse(yaml);
    } catch (DefraException invalid) {
      throw invalid(invalid.getMessage());
    }
  }

  private DefraException invalid(String reason) {
    return new DefraException(
        ErrorCode.INVALID_CONFIG, "cannot use the MQTT file " + path + ": " + reason);
  }
}
