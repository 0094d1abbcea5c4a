package io.defradb.v019.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.query.plan.RowRange;
import io.defradb.request.Page;
import org.junit.jupiter.api.Test;

class ReferenceSemanticsTest {
  private final ReferenceSemantics semantics = new ReferenceSemantics();

  @Test
  void givenNoLimitOrZero_whenPaged_thenRowsAreUnlimited() {
    for (Page page : new Page[] {new Page(0L, 2L), new Page(null, 2L)}) {
      assertThat(semantics.range(page)).isEqualTo(new RowRange(2, Long.MAX_VALUE));
    }
    assertThat(semantics.range(Page.WHOLE)).isEqualTo(RowRange.ALL);
    assertThat(semantics.range(new Page(3L, 2L))).isEqualTo(new RowRange(2, 3));
  }

  @Test
  void givenNegativeNumbers_whenPaged_thenTheyAreRejectedByName() {
    assertThatThrownBy(() -> semantics.range(new Page(-1L, 3L))).hasMessageEndingWith("Limit: -1");
    assertThatThrownBy(() -> semantics.range(new Page(0L, -2L))).hasMessageEndingWith("Offset: -2");
  }
}
