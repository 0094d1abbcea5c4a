package io.defradb.connect.source.stream;

import io.defradb.client.Change;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.connect.data.Struct;

/**
 * Finds the signatures that cover the unsigned commits at the beginning of keyed documents. Nodes
 * apply such commits in the same transaction as their successors.
 */
final class SignedSuccessors {
  /** A key and initial counters can precede the first signed commit. */
  private static final int UNSIGNED_MAX = 2;

  private final Map<String, List<Change<Struct>>> byCid = new HashMap<>();

  /** Examines the entries of one transaction, which have their blocks and signatures. */
  SignedSuccessors(List<Change<Struct>> entries) {
    for (int i = entries.size() - 1; i >= 0; i--) {
      Change<Struct> entry = entries.get(i);
      List<Change<Struct>> later = of(entry);
      if (entry.signature() != null || !later.isEmpty()) {
        List<Change<Struct>> chain = new ArrayList<>(List.of(entry));
        chain.addAll(later);
        entry.heads().forEach(parent -> byCid.put(parent, chain));
      }
    }
  }

  /** Returns the commits after an unsigned one, up to a signed one; otherwise an empty list. */
  List<Change<Struct>> of(Change<Struct> entry) {
    return entry.signature() == null && entry.height() <= UNSIGNED_MAX
        ? byCid.getOrDefault(entry.cid(), List.of())
        : List.of();
  }
}
