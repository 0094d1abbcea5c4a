package io.defradb.replication.job.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.multiformats.Bytes;
import io.defradb.replication.job.restore.RecoveryState.Advance;
import io.defradb.replication.job.restore.RecoveryState.Phase;
import io.defradb.replication.job.restore.RecoveryState.Scope;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoveryStateTest {
  private static final Scope OWN = new Scope(List.of(), 0);
  private static final Scope HEIR = new Scope(List.of("did:key:former"), 1);
  private static final Scope WIDER = new Scope(List.of("did:key:former"), 2);
  private static final Bytes END = Bytes.utf8("end");

  private static RecoveryState after(String events) {
    var state = new RecoveryState(true, 0);
    for (String event : events.split(" ", -1)) {
      switch (event) {
        case "own" -> state.listBegun(OWN, END);
        case "heir" -> state.listBegun(HEIR, END);
        case "all" -> state.passed(true);
        case "some" -> state.passed(false);
        case "cannot" -> state.cannotList();
        case "resumed" -> state.resumed();
        case "failed" -> state.advanceFailed();
        case "asked" -> state.beginAdvance(0, 0);
        case "widerPage" -> state.accepts(WIDER);
        case "widerEnd" -> state.reached(WIDER, false);
        default -> throw new IllegalArgumentException(event);
      }
    }
    return state;
  }

  @ParameterizedTest
  @CsvSource({
    // events, phase, has the list's end, lists earlier runs only, has passed
    "own,                 LISTING,   true,  true,  false",
    "own all,             RECOVERED, true,  false, true",
    "own all resumed,     RECOVERED, true,  false, true",
    "own some,            LISTING,   true,  false, true",
    "own some all,        RECOVERED, true,  false, true",
    "cannot,              SEARCHING, false, true,  false",
    "cannot resumed,      LISTING,   false, true,  false",
    "heir all,            RECOVERED, true,  false, true",
    "heir widerPage some, LISTING,   false, true,  true",
    "heir all widerEnd,   LISTING,   false, false, true"
  })
  void givenEvents_thenTheStateFollows(
      String events, Phase phase, boolean hasEnd, boolean isEarlier, boolean hasPassed) {
    RecoveryState state = after(events);

    assertThat(state.phase()).isEqualTo(phase);
    assertThat(state.listEnd()).isEqualTo(hasEnd ? END : null);
    assertThat(state.listsEarlierRunsOnly()).isEqualTo(isEarlier);
    assertThat(state.hasPassed()).isEqualTo(hasPassed);
  }

  @ParameterizedTest
  @CsvSource({
    // events, pushed entries, minutes, asks
    "own all,                       0,  119, false",
    "own all,                       0,  120, true",
    "own all,                       1,  9,   false",
    "own all,                       1,  10,  true",
    "own all,                       64, 0,   true",
    "own all resumed,               0,  0,   false",
    "heir all,                      0,  10,  true",
    "heir all resumed,              0,  0,   true",
    "heir all resumed asked,        0,  0,   false",
    "heir all resumed asked failed, 0,  0,   true"
  })
  void givenARecoveredNode_thenItAsksForTheEndOnlyWhenThatIsDue(
      String events, long pushed, long minutes, boolean asks) {
    assertThat(after(events).beginAdvance(pushed, Duration.ofMinutes(minutes).toNanos()))
        .isEqualTo(asks);
  }

  @ParameterizedTest
  @CsvSource({
    "own all,  false, STORE_END",
    "own all,  true,  NOTHING",
    "heir all, false, FETCH_INHERITED",
    "heir all, true,  NOTHING"
  })
  void givenTheEndOfThePeersLog_thenOnlyAReplacingDeviceReadsUpToIt(
      String events, boolean isStored, Advance next) {
    RecoveryState state = after(events);

    assertThat(state.reached(state.scope(), isStored)).isEqualTo(next);
  }
}
