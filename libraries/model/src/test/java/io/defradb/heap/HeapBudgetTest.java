package io.defradb.heap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.error.DefraException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeapBudgetTest {
  private static final long MIB = 1 << 20;

  private final HeapBudget budget = new HeapBudget(20 * MIB);
  private final List<String> events = new ArrayList<>();

  private HeapShare start(String name, long bytes) {
    var share = new HeapShare(budget);
    budget.startWith(share, bytes, () -> events.add(name), () -> events.add(name + " refused"));
    return share;
  }

  @Test
  void givenASmallRequest_whenItWorks_thenNothingIsTaken() {
    var share = new HeapShare(budget);
    assertThat(share.holdBody(HeapShare.FREE_BYTES / 2)).isTrue();
    share.use(HeapShare.FREE_BYTES / 2);
    assertThat(budget.taken()).isZero();
  }

  @Test
  void givenTooLittleLeft_whenRequestsCome_thenTheyStartInOrderAsOthersEnd() {
    HeapShare first = start("first", 6 * MIB);
    HeapShare second = start("second", 6 * MIB);
    start("third", 3 * MIB);
    HeapShare small = start("small", MIB / 2);
    assertThat(events).containsExactly("first", "small");

    first.release();
    assertThat(events).containsExactly("first", "small", "second", "third");
    second.release();
    small.release();
    assertThat(budget.taken()).isEqualTo(3 * MIB);
  }

  @Test
  void givenQueriesThatHoldMoreThanHalf_whenASmallRequestComes_thenItStarts() {
    start("first query", MIB).use(6 * MIB);
    start("second query", MIB).use(6 * MIB);
    start("small", MIB / 2);
    assertThat(events).containsExactly("first query", "second query", "small");
  }

  @Test
  void givenASmallRequestBehindALargeOne_whenThereIsRoomForTheSmallOne_thenItStarts() {
    start("query", MIB).use(15 * MIB);
    HeapShare ending = start("ending", MIB);
    ending.use(3 * MIB);
    start("large", 6 * MIB);
    start("small", MIB);
    assertThat(events).containsExactly("query", "ending");

    ending.release();
    assertThat(events).containsExactly("query", "ending", "small");
  }

  @Test
  void givenTwoLargeBodies_whenEachNeedsMostOfTheMemory_thenOneIsWorkedOnAfterTheOther() {
    var first = new HeapShare(budget);
    var second = new HeapShare(budget);
    assertThat(first.holdBody(2 * MIB)).isTrue();
    assertThat(second.holdBody(2 * MIB)).isTrue();
    budget.startWith(first, 12 * MIB, () -> events.add("first"), () -> events.add("refused"));
    budget.startWith(second, 12 * MIB, () -> events.add("second"), () -> events.add("refused"));
    assertThat(events).containsExactly("first");

    first.release();
    assertThat(events).containsExactly("first", "second");
  }

  @Test
  void givenARequestThatWaits_whenItsTimeIsUp_thenItIsRefusedAndTheNextStarts() {
    start("first", 6 * MIB);
    start("second", 6 * MIB);
    start("third", 3 * MIB);
    budget.refuseLate(Duration.ofMinutes(1));
    assertThat(events).containsExactly("first");

    budget.refuseLate(Duration.ZERO);
    assertThat(events).containsExactly("first", "second refused", "third refused");
  }

  @Test
  void givenARequestThatNeedsNearlyAll_whenNothingIsHeld_thenItStarts() {
    HeapShare small = start("small", MIB / 2);
    HeapShare large = start("large", 19 * MIB);
    assertThat(events).containsExactly("small", "large");
    large.release();
    start("middling", 6 * MIB);
    start("large again", 19 * MIB);
    small.release();
    assertThat(events).containsExactly("small", "large", "middling");
  }

  @Test
  void givenARequestAtWork_whenItNeedsMoreThanIsLeft_thenItIsAskedToRetry() {
    HeapShare first = start("first", 6 * MIB);
    first.use(5 * MIB); // of the reserved memory
    assertThat(budget.taken()).isEqualTo(6 * MIB);

    var second = new HeapShare(budget);
    assertThatThrownBy(() -> second.use(15 * MIB))
        .isInstanceOf(DefraException.class)
        .hasMessageContaining("the node is busy");
    second.release();
    first.keepAnswer(MIB);
    assertThat(budget.taken()).isEqualTo(MIB);
  }
}
