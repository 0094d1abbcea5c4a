package io.defradb.testing;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Sets the default timeout of {@code await()}, because its ten seconds are too short for a busy
 * machine. Only a failing test waits that long. The first polls come early, because most conditions
 * hold within milliseconds.
 */
public final class PatientAwaiting implements BeforeAllCallback {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @Override
  public void beforeAll(ExtensionContext context) {
    Awaitility.setDefaultTimeout(PATIENCE);
    Awaitility.setDefaultPollInterval(
        (count, last) -> Duration.ofMillis(Math.min(10L * count, 100)));
  }
}
