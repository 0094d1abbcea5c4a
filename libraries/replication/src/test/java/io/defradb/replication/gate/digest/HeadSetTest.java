package io.defradb.replication.gate.digest;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.document.DocId;
import io.defradb.testing.Seeds;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HeadSetTest {
  /** Returns any range, often one that begins or ends at a document. */
  private static DocIdRange range(MemoryHeads heads, Random random) {
    DocId one = bound(heads, random);
    DocId other = bound(heads, random);
    return random.nextInt(4) == 0
        ? new DocIdRange(one, null)
        : one.compareTo(other) < 0 ? new DocIdRange(one, other) : new DocIdRange(other, one);
  }

  private static DocId bound(MemoryHeads heads, Random random) {
    List<DocId> all = heads.docIds();
    return random.nextBoolean() || all.isEmpty()
        ? MemoryHeads.docId(random, 0, 0)
        : all.get(random.nextInt(all.size()));
  }

  @ParameterizedTest
  @Seeds(count = 8)
  void givenAnyChanges_thenSumsAreThoseOfTheDocuments(long seed) {
    var random = new Random(seed);
    var heads = new MemoryHeads();
    int prefixBits = seed % 2 == 0 ? 0 : 40;
    for (int round = 0; round < 30; round++) {
      for (int i = random.nextInt(300); i > 0; i--) {
        DocId docId =
            random.nextInt(3) == 0
                ? bound(heads, random)
                : MemoryHeads.docId(random, random.nextInt(3), prefixBits);
        if (random.nextInt(5) == 0) {
          heads.remove(docId);
        } else {
          heads.put(docId, List.of(MemoryHeads.cid(random)));
        }
        if (random.nextInt(50) == 0) {
          heads.readSome(random.nextInt(300));
        }
      }
      DocIdRange range = range(heads, random);
      assertThat(heads.set().sum(range)).as("%s", range).isEqualTo(heads.sumOneByOne(range));
      assertThat(heads.set().sum(DocIdRange.ALL)).isEqualTo(heads.sumOneByOne(DocIdRange.ALL));
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 3, 33, 500, 20_000})
  void givenARange_whenSplit_thenItsPartsAreOfSimilarSize(int documents) {
    var random = new Random(documents);
    var heads = new MemoryHeads();
    for (int i = 0; i < documents; i++) {
      // Most documents share a long prefix, as if somebody had searched for such DocIDs.
      heads.put(
          MemoryHeads.docId(random, 5, i % 8 == 0 ? 0 : 60), List.of(MemoryHeads.cid(random)));
    }
    List<DocId> starts = heads.set().split(DocIdRange.ALL, 16);
    assertThat(starts).hasSizeBetween(2, 16).isSorted().doesNotHaveDuplicates();
    List<DocIdRange> parts = DocIdRange.ALL.divide(starts);
    long sum = 0;
    for (DocIdRange part : parts) {
      long chains = heads.set().sum(part).chains();
      assertThat(chains).isLessThanOrEqualTo(documents / 16 * 4 + 1);
      sum += chains;
    }
    assertThat(sum).isEqualTo(documents);
  }

  @ParameterizedTest
  @Seeds(count = 2)
  void givenTheSameDocuments_whenAddedInAnyOrder_thenTheDigestIsEqual(long seed) {
    var random = new Random(seed);
    var one = new MemoryHeads();
    for (int i = 0; i < 1000; i++) {
      one.put(
          MemoryHeads.docId(random, 0, 0),
          List.of(MemoryHeads.cid(random), MemoryHeads.cid(random)));
    }
    var other = new MemoryHeads();
    assertThat(digest(other)).isNotEqualTo(digest(one));
    other.putAll(one);
    assertThat(digest(other)).isEqualTo(digest(one));
    other.remove(other.docIds().get(random.nextInt(1000)));
    assertThat(digest(other)).isNotEqualTo(digest(one));
  }

  private static String digest(MemoryHeads heads) {
    return heads.set().sum(DocIdRange.ALL).digest("collection").toHex();
  }
}
