package io.defradb.benchmarks.compare;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Remembers the document IDs and commit CIDs that a differential test of two nodes has written, so
 * that later random requests can refer to them.
 */
final class Documents {
  private final Map<String, List<String>> ids = new HashMap<>();
  private final Map<String, List<String>> commits = new HashMap<>();

  void addDocument(Type type, String docId) {
    List<String> known = ids.computeIfAbsent(type.name(), name -> new ArrayList<>());
    if (!known.contains(docId)) {
      known.add(docId);
    }
  }

  /** Adds a commit of a document of {@code type} or of one of its fields. */
  void addCommit(Type type, String cid) {
    List<String> known = commits.computeIfAbsent(type.name(), name -> new ArrayList<>());
    if (!known.contains(cid)) {
      known.add(cid);
    }
  }

  /** Returns a random DocID; a well-formed one without a document if none is known. */
  String any(Type type, Chance chance) {
    List<String> known = ids.getOrDefault(type.name(), List.of());
    return known.isEmpty() ? "bae-00000000-0000-5000-8000-000000000000" : chance.pick(known);
  }

  String anyCommit(Type type, Chance chance) {
    List<String> known = commits.getOrDefault(type.name(), List.of());
    return known.isEmpty()
        ? "bafyreigdyrzt5sfp7udm7hu76uh7y26nf3efuylqabf3oclgtqy55fbzdi"
        : chance.pick(known);
  }
}
