package io.defradb.replication.protocol.headexchange;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.replication.gate.digest.DocIdRange;
import io.defradb.replication.gate.digest.MemoryHeads;
import io.defradb.replication.protocol.headexchange.CompareResponse.RangeResult;
import io.defradb.replication.protocol.headexchange.ExchangeRequest.RangeFingerprint;
import io.defradb.testing.Seeds;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares two collections by encoded messages, as two nodes do. */
@Tag("slow")
class RangeComparisonTest {
  private static final String COLLECTION =
      "bafyreiamb2wtpmjlhpyyoqcv7g7xwyfjtxdyjrwkjylqkzlvmbrtqfjt6q";

  private final Map<DocId, List<List<Cid>>> found = new HashMap<>();
  private int requests;
  private long bytes;

  private void compare(MemoryHeads here, MemoryHeads there, boolean isOwnReported) {
    compare(here, there, DocumentSubset.ALL, isOwnReported);
  }

  private void compare(
      MemoryHeads here, MemoryHeads there, DocumentSubset selection, boolean isOwnReported) {
    var comparison = new RangeComparison(selection, isOwnReported);
    while (!comparison.isDone()) {
      List<RangeFingerprint> ranges = comparison.next(here.set(), RangeComparison.RANGES_MAX);
      Bytes request = new ExchangeRequest.Compare(COLLECTION, ranges).encode();
      var received = (ExchangeRequest.Compare) ExchangeRequest.decode(request);
      assertThat(received.ranges()).isEqualTo(ranges);
      Bytes response =
          new CompareResponse(RangeResponder.respond(received.ranges(), there.set())).encode();
      assertThat(request.length()).isLessThan(ExchangeRequest.BYTES_MAX);
      assertThat(response.length()).isLessThan(CompareResponse.BYTES_MAX);
      requests++;
      bytes += request.length() + response.length();
      comparison
          .accept(ranges, CompareResponse.decode(response).results(), here.set())
          .forEach(next -> found.put(next.docId(), List.of(next.here(), next.there())));
    }
  }

  private static MemoryHeads documents(int count, Random random) {
    var heads = new MemoryHeads();
    while (heads.size() < count) {
      heads.put(MemoryHeads.docId(random, 0, 0), List.of(MemoryHeads.cid(random)));
    }
    return heads;
  }

  private static MemoryHeads copy(MemoryHeads heads) {
    var copy = new MemoryHeads();
    copy.putAll(heads);
    return copy;
  }

  @Test
  void givenEqualCollections_thenOneSmallRequestIsEnough() {
    MemoryHeads here = documents(5_000, new Random(1));
    compare(here, copy(here), true);
    assertThat(found).isEmpty();
    assertThat(requests).isEqualTo(1);
    assertThat(bytes).isLessThan(200);
  }

  @Test
  void givenOneChangedDocumentAmongMany_thenAFewKilobytesFindIt() {
    var random = new Random(2);
    MemoryHeads here = documents(200_000, random);
    MemoryHeads there = copy(here);
    DocId changed = here.docIds().get(random.nextInt(here.size()));
    there.put(changed, List.of(MemoryHeads.cid(random)));
    compare(here, there, true);
    assertThat(found).isEqualTo(here.differences(there)).containsOnlyKeys(changed);
    assertThat(requests).isLessThanOrEqualTo(6);
    assertThat(bytes).isLessThan(6_000);
  }

  @Test
  void givenNothingInCommon_thenTheCostIsThatOfTheDocuments() {
    MemoryHeads here = documents(20_000, new Random(3));
    MemoryHeads there = documents(20_000, new Random(4));
    compare(here, there, true);
    assertThat(found).isEqualTo(here.differences(there)).hasSize(40_000);
    assertThat(bytes).isLessThan(20_000 * 80);
    assertThat(requests).isLessThan(100);
  }

  @Test
  void givenAnEmptyCollection_thenAllDocumentsOfTheOtherAreFound() {
    MemoryHeads here = documents(5_000, new Random(5));
    compare(here, new MemoryHeads(), true);
    assertThat(found).hasSize(5_000);
    found.clear();
    compare(new MemoryHeads(), here, false);
    assertThat(found).hasSize(5_000);
  }

  @Test
  void givenRevokedPermissions_thenTheOtherDocumentsAreStillCompared() {
    var random = new Random(7);
    MemoryHeads here = documents(1_000, random);
    MemoryHeads there = copy(here);
    compare(here, there, true); // reads the sums
    assertThat(found).isEmpty();
    there.docIds().forEach(there::revoke);
    here.put(here.docIds().get(0), List.of(MemoryHeads.cid(random)));
    compare(here, there, true);
    assertThat(found).isEqualTo(here.differences(there)).hasSize(1_000);
  }

  /** DocIDs share prefixes of any length, so that ranges are very unequal. */
  @ParameterizedTest
  @Seeds(name = "ranges", count = 15)
  @Tag("long")
  void givenAnyCollections_thenExactlyTheDifferencesAreFound(long seed) {
    var random = new Random(seed);
    var here = new MemoryHeads();
    var there = new MemoryHeads();
    int clusters = 1 + random.nextInt(5);
    for (int cluster = 0; cluster < clusters; cluster++) {
      long prefix = random.nextInt(1 << 10);
      int prefixBits = random.nextInt(63);
      double common = random.nextDouble();
      for (int i = random.nextInt(3_000); i > 0; i--) {
        DocId docId = MemoryHeads.docId(random, prefix, prefixBits);
        List<Cid> heads =
            random.nextInt(10) == 0
                ? List.of(MemoryHeads.cid(random), MemoryHeads.cid(random))
                : List.of(MemoryHeads.cid(random));
        boolean isCommon = random.nextDouble() < common;
        if (isCommon || random.nextBoolean()) {
          here.put(docId, heads);
        }
        if (isCommon || random.nextBoolean()) {
          there.put(docId, isCommon ? heads : List.of(MemoryHeads.cid(random)));
        }
      }
    }
    compare(here, there, true);
    Map<DocId, List<List<Cid>>> differences = here.differences(there);
    assertThat(found).isEqualTo(differences);
    assertThat(bytes).isLessThan(6_000 + 3_000L * differences.size());
    found.clear();
    compare(here, there, false);
    assertThat(found.keySet())
        .containsAll(
            differences.keySet().stream()
                .filter(docId -> !differences.get(docId).get(1).isEmpty())
                .toList());
    Set<DocId> selected =
        Stream.concat(here.docIds().stream(), there.docIds().stream())
            .filter(docId -> random.nextInt(20) == 0)
            .collect(Collectors.toSet());
    found.clear();
    compare(here, there, DocumentSubset.of(selected), false);
    assertThat(selected).containsAll(found.keySet());
    assertThat(found.keySet())
        .containsAll(
            differences.keySet().stream()
                .filter(selected::contains)
                .filter(docId -> !differences.get(docId).get(1).isEmpty())
                .toList());
  }

  @Test
  void givenSomeDocumentsOfALargeCollection_thenTheCostIsThatOfThese() {
    var random = new Random(8);
    MemoryHeads there = documents(50_000, random);
    var here = new MemoryHeads();
    for (int i = 0; i < 100; i++) {
      DocId docId = there.docIds().get(i * 500);
      here.put(docId, there.heads(docId));
    }
    DocId changed = here.docIds().get(42);
    there.put(changed, List.of(MemoryHeads.cid(random)));
    compare(here, there, DocumentSubset.of(here.docIds()), false);
    assertThat(found).containsOnlyKeys(changed);
    assertThat(bytes).isLessThan(15_000);
  }

  @Test
  void givenSomeDocumentsThatAreTheWholeCollection_thenOneSmallRequestIsEnough() {
    MemoryHeads here = documents(5_000, new Random(9));
    compare(here, copy(here), DocumentSubset.of(here.docIds()), false);
    assertThat(found).isEmpty();
    assertThat(bytes).isLessThan(200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"none", "too many", "outside", "one part", "unordered"})
  void givenAnImpossibleResponse_thenItIsAFault(String kind) {
    var heads = documents(100, new Random(6));
    var comparison = new RangeComparison(DocumentSubset.ALL, true);
    List<RangeFingerprint> ranges = comparison.next(heads.set(), RangeComparison.RANGES_MAX);
    var start = new RangeResult.Part(DocIdRange.ALL.from(), Bytes.EMPTY);
    var later = new RangeResult.Part(heads.docIds().get(50), Bytes.EMPTY);
    var before = new RangeResult.Part(heads.docIds().get(10), Bytes.EMPTY);
    List<RangeResult> results =
        switch (kind) {
          case "none" -> List.of();
          case "too many" -> List.of(new RangeResult.Equal(), new RangeResult.Equal());
          case "outside" -> List.of(new RangeResult.Split(List.of(before, later)));
          case "one part" -> List.of(new RangeResult.Split(List.of(start)));
          default -> List.of(new RangeResult.Split(List.of(start, later, before)));
        };
    assertThatThrownBy(() -> comparison.accept(ranges, results, heads.set()))
        .isInstanceOf(DefraException.class);
  }
}
