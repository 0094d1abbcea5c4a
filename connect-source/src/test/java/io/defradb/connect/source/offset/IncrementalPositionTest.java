package io.defradb.connect.source.offset;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class IncrementalPositionTest {
  private static final String OLD = "bae-2 {\"_or\":[{\"n\":{\"_gt\":9007199254740993}}]}";
  private static final String NAMED = "bae-5 {\"_or\":[{\"name\":{\"_eq\":\"a b\"}}]}";

  @ParameterizedTest
  @ValueSource(strings = {"", "bae-2", OLD, NAMED})
  void givenTheTextOfAnOffset_whenItIsParsed_thenNothingIsLost(String text) {
    assertThat(IncrementalPosition.parse(text).toText()).isEqualTo(text);
  }

  @Test
  void givenTwoSnapshots_whenTheyAreMerged_thenTheResultReadsWhatRemainsOfBoth() {
    IncrementalPosition old = IncrementalPosition.parse(OLD);
    IncrementalPosition named = IncrementalPosition.parse(NAMED);

    IncrementalPosition both = named.merge(old);

    assertThat(both.lastDocId()).isEqualTo("bae-2");
    assertThat(both.includes(old) && both.includes(named)).isTrue();
    assertThat(old.includes(named) || both.includes(IncrementalPosition.ALL)).isFalse();
    assertThat(named.merge(IncrementalPosition.parse("bae-7")).toText()).isEqualTo("bae-5");
  }
}
