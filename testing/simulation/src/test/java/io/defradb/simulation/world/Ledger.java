package io.defradb.simulation.world;

import io.defradb.document.DocId;
import io.defradb.multiformats.Cid;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Records the accepted writes, and the parents of every commit that a node has logged. It tells
 * which writes a copy contains without the product's merge code and without its account.
 */
public final class Ledger {
  /** The documents from before the run, of which the ledger has no writes. */
  public final Set<DocId> old = new HashSet<>();

  private final List<Write> writes = new ArrayList<>();
  private final Map<DocId, List<Write>> byDocument = new LinkedHashMap<>();
  private final Map<DocId, Map<Cid, Duration>> commits = new HashMap<>();
  private final Map<Cid, List<Cid>> parents = new HashMap<>();

  private final Map<DocId, Set<Member>> erasers = new HashMap<>();
  private final Set<DocId> revoked = new HashSet<>();

  /** Returns the part of a DocID that traces show. */
  public static String brief(DocId docId) {
    return docId.text().substring(0, 10);
  }

  void add(Write write) {
    writes.add(write);
    byDocument.computeIfAbsent(write.docId(), any -> new ArrayList<>()).add(write);
  }

  void addCommit(DocId docId, Cid cid, List<Cid> heads, Duration time) {
    commits.computeIfAbsent(docId, any -> new HashMap<>()).putIfAbsent(cid, time);
    parents.put(cid, heads);
  }

  /** Notes that a member has ordered the erasure of a document. */
  public void addErasure(Member issuer, DocId docId) {
    erasers.computeIfAbsent(docId, any -> new HashSet<>()).add(issuer);
  }

  /** Returns whether a member has ordered a document's erasure, even if the order is lost. */
  public boolean wasErased(DocId docId) {
    return erasers.containsKey(docId);
  }

  /** Notes that the reader has lost its access to a document. */
  public void addRevocation(DocId docId) {
    revoked.add(docId);
  }

  public boolean wasRevoked(DocId docId) {
    return revoked.contains(docId);
  }

  public List<Write> writes() {
    return Collections.unmodifiableList(writes);
  }

  public List<Write> writes(DocId docId) {
    return byDocument.getOrDefault(docId, List.of());
  }

  /** Returns all commits of a document with their times, including those of the sink. */
  public Map<Cid, Duration> commits(DocId docId) {
    return commits.getOrDefault(docId, Map.of());
  }

  /** Returns some commits and all their ancestors. */
  public Set<Cid> history(Collection<Cid> heads) {
    Set<Cid> seen = new HashSet<>(heads);
    for (Deque<Cid> open = new ArrayDeque<>(heads); !open.isEmpty(); ) {
      Objects.requireNonNull(parents.get(open.remove()), "no node has logged the commit").stream()
          .filter(seen::add)
          .forEach(open::add);
    }
    return seen;
  }

  /** Returns the writes below some heads of a document. Equal commits count once. */
  public List<Write> below(DocId docId, Collection<Cid> heads) {
    Set<Cid> history = history(heads);
    return writes(docId).stream().filter(write -> history.remove(write.cid())).toList();
  }

  /** Returns whether the author of {@code later} had {@code earlier}. */
  public boolean follows(Write later, Write earlier) {
    return !later.cid().equals(earlier.cid())
        && history(List.of(later.cid())).contains(earlier.cid());
  }

  /** Returns whether a write only sets registers, which concurrent writes of a copy set, too. */
  public boolean isOverwritten(Write write, Copy copy) {
    Set<String> overwritten = new HashSet<>();
    below(copy.docId(), copy.heads()).stream()
        .filter(other -> !follows(write, other))
        .forEach(other -> overwritten.addAll(other.values().keySet()));
    overwritten.removeAll(List.of(Type.COUNT, Type.LOAD));
    return write.kind() != Write.Kind.DELETE && overwritten.containsAll(write.values().keySet());
  }

  /** Returns whether the author of a write has erased the document, or deleted it since. */
  public boolean isRetracted(Write write) {
    return erasers.getOrDefault(write.docId(), Set.of()).contains(write.author())
        || writes(write.docId()).stream()
            .anyMatch(it ->
                it.kind() == Write.Kind.DELETE
                    && it.author() == write.author()
                    && it.number() >= write.number());
  }

  /** Returns every site that a document has had on some node. */
  public Set<Object> sites(DocId docId) {
    return writes(docId).stream()
        .map(write -> write.values().get(Type.SITE))
        .filter(Objects::nonNull)
        .collect(Collectors.toSet());
  }
}
