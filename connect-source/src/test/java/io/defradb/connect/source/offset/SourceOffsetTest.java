package io.defradb.connect.source.offset;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class SourceOffsetTest {
  private static final SnapshotParts PARTS =
      new SnapshotParts(
          List.of(new SnapshotParts.Part(10, "bae-5"), new SnapshotParts.Part(20, "")));

  @Test
  void givenEveryState_whenStoredAndRead_thenItIsTheSame() {
    for (SourceOffset offset :
        List.of(
            new SourceOffset.Streaming("f", 0, 0, SnapshotParts.NONE),
            new SourceOffset.Streaming("f", 7, 3, PARTS),
            new SourceOffset.Streaming("f", 7, 0, PARTS, "bae-1", new SourceOffset.Seen(6, 5)),
            new SourceOffset.Snapshotting("f", SnapshotParts.startedAt(4), "", Long.MAX_VALUE),
            new SourceOffset.Snapshotting("f", PARTS, "bae-7", 0),
            new SourceOffset.Snapshotting("f", PARTS, "bae-7", 3))) {
      assertThat(SourceOffset.parse(offset.toMap())).isEqualTo(offset);
    }
  }

  @Test
  void givenAnOffset_whenStored_thenItsMapEqualsAPlainOneAndKeepsItsOrder() {
    var offset = new SourceOffset.Streaming("f", 7, 3, PARTS, "bae-1", new SourceOffset.Seen(6, 5));
    Map<String, Object> plain = new LinkedHashMap<>();
    plain.put("feedId", "f");
    plain.put("seq", 7L);
    plain.put("index", 3L);
    plain.put("parts", "10:bae-5,20:");
    plain.put("incremental", "bae-1");
    plain.put("seenSeq", 6L);
    plain.put("seenTime", 5L);
    assertThat(offset.toMap()).isEqualTo(plain).hasSameHashCodeAs(plain);
    assertThat(offset.toMap()).hasToString(plain.toString());
    assertThat(plain).isEqualTo(offset.toMap());
  }

  /** The format of the first release must remain readable. */
  @Test
  void givenTheFirstReleasedShape_whenRead_thenItIsUnderstood() {
    assertThat(new TreeMap<>(new SourceOffset.Streaming("f", 7, 3, PARTS).toMap()))
        .hasToString("{feedId=f, index=3, parts=10:bae-5,20:, seq=7}");
    var first = new SourceOffset.Snapshotting("f", PARTS, "bae-7", Long.MAX_VALUE);
    assertThat(new TreeMap<>(first.toMap()))
        .hasToString("{feedId=f, lastDocID=bae-7, parts=10:bae-5,20:}");
  }

  @Test
  void givenAnEntry_whenAPartShowedItAlready_thenItIsCovered() {
    assertThat(PARTS.covers("bae-3", 10)).isTrue();
    assertThat(PARTS.covers("bae-3", 11)).isFalse();
    assertThat(PARTS.covers("bae-5", 10)).isTrue();
    assertThat(PARTS.covers("bae-6", 11)).isTrue();
    assertThat(PARTS.covers("bae-6", 21)).isFalse();
    assertThat(SnapshotParts.NONE.covers("bae-6", 1)).isFalse();
    assertThat(PARTS.resumed("bae-5", 30).seqOf("bae-5"))
        .as("a part that showed nothing holds nothing")
        .isEqualTo(10);
  }

  @Test
  void givenAnInterruptedSnapshot_whenResumed_thenItsOpenPartEndsAtTheLastDocument() {
    SnapshotParts resumed = SnapshotParts.startedAt(10).resumed("bae-5", 20);
    assertThat(resumed).isEqualTo(PARTS);
    assertThat(SnapshotParts.startedAt(10).resumed("", 20)).isEqualTo(SnapshotParts.startedAt(20));
  }

  @Test
  void givenWhatAnOperatorMistyped_whenRead_thenTheReasonIsSaid() {
    assertThatThrownBy(() -> SourceOffset.parse(Map.of("seq", 3))).hasMessageContaining("feedId");
    assertThatThrownBy(() -> SourceOffset.parse(Map.of("feedId", "f", "seq", -1)))
        .hasMessageContaining("seq");
    assertThatThrownBy(() -> SourceOffset.parse(Map.of("feedId", "f", "lastDocID", "bae-5")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("parts");
    assertThatThrownBy(
            () -> SourcePartition.parse(Map.of("source", "s", "collection", "c", "shard", "2/2")))
        .hasMessageContaining("i/n");
    assertThat(new SourcePartition("s", "c", 1, 2).toPartition())
        .as("Connect compares partitions as text")
        .hasToString("{source=s, collection=c, shard=1/2}");
    assertThat(SourcePartition.parse(new SourcePartition("s", "c", 1, 2).toPartition()))
        .isEqualTo(new SourcePartition("s", "c", 1, 2));
  }

  @Test
  void givenACompleteOffset_whenAlteredOrTranslated_thenOnlyProvenCompletenessStays() {
    var offset = new SourceOffset.Streaming("f", 9, 0, SnapshotParts.NONE).withCompleteAfter(4);
    Map<String, Object> stored = new HashMap<>(offset.toMap());
    assertThat(SourceOffset.parse(stored)).isEqualTo(offset);
    stored.put("seq", 20L);
    assertThat(SourceOffset.parse(stored).completeAfter()).isEqualTo(SourceOffset.INCOMPLETE);
    assertThat(offset.translated("g", seq -> seq).completeAfter())
        .isEqualTo(SourceOffset.INCOMPLETE);
    assertThat(offset.withCompleteAfter(0).translated("g", seq -> seq).completeAfter()).isZero();
  }

  @Test
  void givenAHubThatHasTruncated_whenItsOffsetIsTranslated_thenTheTopicCountsAsOutdated() {
    assertThat(translated(new Revision("0.1", "0"))).isEqualTo(Revision.OUTDATED);
    assertThat(translated(new Revision("0.0", "0"))).isEqualTo(new Revision("0.0", "0"));
    assertThat(translated(Revision.UNKNOWN)).isEqualTo(Revision.UNKNOWN);
  }

  @Test
  void givenANewField_whenOnlyAnotherHubHadIt_thenTheSentDocumentsLackValues() {
    var sent = new Revision("0.0", "0", Revision.digests(Stream.of("a", "b")), false);
    var extended = new Revision("0.0", "0", Revision.digests(Stream.of("c", "a", "b")), false);
    var other = new Revision("0.0", "0", Revision.digests(Stream.of("a", "d")), false);

    assertThat(sent.lacksValuesOf(extended)).isFalse();
    assertThat(Revision.parse(translated(sent).toText()).lacksValuesOf(extended)).isTrue();
    assertThat(translated(extended).lacksValuesOf(sent)).isFalse();
    assertThat(translated(sent).lacksValuesOf(other)).isTrue();
    assertThat(translated(extended).lacksValuesOf(other)).isTrue();
  }

  private static Revision translated(Revision revision) {
    var offset = new SourceOffset.Streaming("f", 9, 0, SnapshotParts.NONE);
    return offset
        .with(Lineage.NONE.with(revision))
        .translated("g", seq -> seq)
        .lineage()
        .revision();
  }
}
