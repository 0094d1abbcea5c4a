package io.defradb.embedded;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class SyncLibrariesTest {
  @Test
  void givenNoLibraryOfFleets_whenJoining_thenTheErrorNamesTheDependency() {
    try (EmbeddedDatabase database = EmbeddedDatabase.builder().open()) {
      assertThatThrownBy(() -> database.sync().join("token").start())
          .hasMessageContaining("io.defradb:defradb-fleet");
    }
  }
}
