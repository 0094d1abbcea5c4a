package io.defradb.replication.job.replicator;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.db.log.ByteSink;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class ReplicatorStateTest {
  private static final ReplicatorState STATE =
      ReplicatorState.empty(Instant.ofEpochSecond(7), 300)
          .withTargets(List.of("/ip4/127.0.0.1/tcp/9171"), Set.of("users"), Set.of());

  /** A peer that received everything before is asked for its identity from now on. */
  @Test
  void givenARecordOfVersion010_whenRead_thenThePeerIsNotTrustedAndNothingIsPushedAgain() {
    var older = new ByteSink().octet(1).octet(1).varint(7).varint(0).varint(300);
    older.varint(1).text("/ip4/127.0.0.1/tcp/9171").varint(1).text("users").varint(0).varint(0);
    assertThat(ReplicatorState.decode(Bytes.wrap(older.toBytes()))).isEqualTo(STATE);
    assertThat(STATE.isTrusted()).isFalse();
    assertThat(STATE.reader()).isNull();
  }

  @Test
  void givenATrustedPeer_whenStored_thenItIsTrustedWhenRead() {
    for (ReplicatorState state :
        List.of(STATE.withTrusted(true), STATE.withReader(""), STATE.withReader("did:key:z6Mk"))) {
      assertThat(ReplicatorState.decode(Bytes.wrap(state.encode()))).isEqualTo(state);
    }
  }

  @Test
  void givenFilters_whenStored_thenTheyAreReadAndOnlyThenTheVersionIsNew() {
    var filters = new TreeMap<String, CollectionFilter>();
    filters.put("users", new CollectionFilter("{\"age\":{\"_gt\":21}}", true));
    ReplicatorState filtered = STATE.withFilters(filters);
    assertThat(ReplicatorState.decode(Bytes.wrap(filtered.encode()))).isEqualTo(filtered);
    assertThat(filtered.encode()[0]).isEqualTo((byte) 2);
    assertThat(STATE.encode()[0]).isEqualTo((byte) 1);
  }

  /** The result of an earlier push must not end a push that has begun again meanwhile. */
  @Test
  void givenANewFilter_whenAnEarlierPushOfExistingDocumentsEnds_thenTheNewOneContinues() {
    ReplicatorState before = STATE.restartBackfill(List.of("users"));
    var filters = new TreeMap<String, CollectionFilter>();
    filters.put("users", new CollectionFilter("{\"age\":{\"_gt\":21}}", true));
    ReplicatorState again = before.withFilters(filters).restartBackfill(List.of("users"));
    assertThat(again.withPushed("users", before, null)).isEqualTo(again);
    assertThat(again.withPushed("users", again, "bae-1").backfill())
        .containsEntry("users", "bae-1");
    ReplicatorState done = again.withPushed("users", again, null);
    assertThat(done.backfill()).isEmpty();
    assertThat(done.filters().get("users").wasWhole()).isFalse();
  }

  @Test
  void givenARemovedFilter_whenAllExistingDocumentsWerePushed_thenItIsForgotten() {
    var filters = new TreeMap<String, CollectionFilter>();
    filters.put("users", new CollectionFilter(CollectionFilter.NONE, false));
    ReplicatorState removed = STATE.withFilters(filters).restartBackfill(List.of("users"));
    assertThat(removed.isFiltered("users")).isFalse();
    assertThat(removed.withPushed("users", removed, "bae-1").filters()).containsKey("users");
    assertThat(removed.withPushed("users", removed, null)).isEqualTo(STATE);
  }

  /** The earlier push has left out what the previous identity may not read. */
  @Test
  void givenAnotherIdentity_whenAnEarlierPushOfExistingDocumentsEnds_thenTheNewOneContinues() {
    ReplicatorState before = STATE.withReader("").restartBackfill(List.of("users"));
    ReplicatorState again = before.restartBackfill(List.of("users")).withReader("did:key:z6Mk");
    assertThat(again.withPushed("users", before, null)).isEqualTo(again);
  }
}
