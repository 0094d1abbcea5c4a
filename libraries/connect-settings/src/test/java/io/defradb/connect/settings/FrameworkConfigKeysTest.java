package io.defradb.connect.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class FrameworkConfigKeysTest {
  private static final List<String> OWN = List.of("errors.max.retries");

  @Test
  void givenAKeyNearlyTheFrameworksOrOurs_whenQueried_thenItIsKnownWhatWasMeant() {
    assertThat(FrameworkConfigKeys.meant("errors.tolerence", OWN)).contains("errors.tolerance");
    assertThat(FrameworkConfigKeys.meant("errors.max.retires", OWN)).contains("errors.max.retries");
    assertThat(FrameworkConfigKeys.meant("consumer.override.auto.ofset.reset", OWN))
        .contains("consumer.override.auto.offset.reset");
  }

  @Test
  void givenTheFrameworksKeysOfTodayOrTomorrow_whenQueried_thenNothingElseWasMeant() {
    for (String key :
        List.of(
            "errors.tolerance",
            "errors.max.retries",
            "errors.deadletterqueue.topic.partitions",
            "transforms.route.type",
            "key.converter.schemas.enable",
            "topic.creation.default.cleanup.policy",
            "topic.creation.default.partitions",
            "topic.creation.defaults.partitions",
            "producer.override.linger.ms")) {
      assertThat(FrameworkConfigKeys.meant(key, OWN)).isEmpty();
    }
  }
}
