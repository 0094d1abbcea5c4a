package io.defradb.db.merge;

import io.defradb.crdt.Delta;
import io.defradb.db.keys.Head;
import io.defradb.db.retention.summary.CounterSum;
import io.defradb.db.retention.summary.RunNonce;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * One of the two states that a {@link SummaryMerge} combines: the stored document, or a summary.
 *
 * @param fields the heads of each field, by its name
 * @param sums of the Int counters, by their names
 * @param signers the height of each signer's highest head. An unsigned head has the empty signer
 * @param hasApplied tests whether the state is known to include a block
 */
record SummarizedState(
    boolean isCut,
    List<Head> heads,
    Map<String, List<Head>> fields,
    Map<String, CounterSum> sums,
    Set<String> floatCounters,
    Map<String, Long> signers,
    Predicate<Cid> hasApplied) {

  static long height(List<Head> heads) {
    return heads.stream().mapToLong(Head::height).max().orElse(0);
  }

  long height(String field) {
    return height(fields.getOrDefault(field, List.of()));
  }

  CounterSum sum(String field) {
    return sums.getOrDefault(field, CounterSum.NONE);
  }

  /** Returns whether this state is known to include the other state's heads of a field. */
  boolean includes(SummarizedState other, String field) {
    return other.fields.getOrDefault(field, List.of()).stream().map(Head::cid).allMatch(hasApplied);
  }

  /**
   * Returns whether a head of the other state is below the heads of this state. A cut commit is
   * recognized by its increments. Without any, it counts as cut if its signer has written a higher
   * head, and the other state would change nothing here. A wrong guess thus loses no value.
   *
   * @param increments the counter blocks of the head's commit
   */
  boolean isAbove(
      Head head, String signer, Map<Cid, Delta.Counter> increments, SummarizedState other) {
    if (heads.contains(head)) {
      return false;
    }
    if (hasApplied.test(head.cid())) {
      return true;
    }
    if (!isCut || head.height() >= height(heads)) {
      return false;
    }
    for (Map.Entry<Cid, Delta.Counter> increment : increments.entrySet()) {
      Delta.Counter delta = increment.getValue();
      CounterSum sum = sum(delta.fieldName());
      if (sum.height() > 0 && sum.parts() != null && delta.priority() > RunNonce.FIRST_HEIGHTS) {
        return sum.includes(
            CounterSum.series(increment.getKey(), delta, () -> signer), delta.priority());
      }
    }
    return head.height() < signers.getOrDefault(signer, 0L) && supersedes(other);
  }

  private boolean supersedes(SummarizedState other) {
    return other.fields.entrySet().stream()
        .allMatch(field -> {
          String name = field.getKey();
          return other.sums.containsKey(name)
              ? sum(name).includes(other.sum(name))
              : field.getValue().stream()
                  .allMatch(head ->
                      hasApplied.test(head.cid())
                          || (!other.floatCounters.contains(name) && head.height() < height(name)));
        });
  }
}
