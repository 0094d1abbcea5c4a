package io.defradb.replication;

import io.defradb.api.PublicApi;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The result of comparing what two nodes hold of one collection, as the checking node sees it.
 *
 * @param collection its name
 * @param documents the number of this node's documents that were compared, with evicted ones
 * @param counts the exact number of documents of each kind that occurs, after any repair
 * @param repaired the number of documents that were transferred, and are equal now
 * @param findings some or all of the counted documents, sorted by kind and DocID
 * @param unverified the reasons why a part of the collection was not verified
 */
@PublicApi
public record CheckReport(
    String collection,
    long documents,
    Map<Kind, Long> counts,
    long repaired,
    List<Finding> findings,
    List<Unverified> unverified) {

  /** The way in which a document differs, the gravest first. The ordinals are sent to peers. */
  public enum Kind {
    /** One node has evicted commits that neither the other node nor a keeper has. */
    LOST,
    /** One node lacks the document. */
    MISSING,
    /** A node lacks some commits of the document. */
    DIFFERENT,
    /** A node has stored a change, and does not show it. */
    UNAPPLIED,
    /** A node has removed too much to tell whether it has had the commits. */
    UNVERIFIED,
    /** Replication has been about to transfer the commits for over a minute. */
    OVERDUE,
    /** Replication is about to transfer the commits. */
    PENDING;

    /** Returns whether the nodes certainly differ, and replication will not change that. */
    public boolean isDifference() {
      return compareTo(UNAPPLIED) <= 0;
    }

    public String label() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** One or both of the compared nodes. The ordinals are sent to peers. */
  public enum Side {
    HERE,
    THERE,
    BOTH;

    Side opposite() {
      return this == BOTH ? BOTH : this == HERE ? THERE : HERE;
    }
  }

  /**
   * A document that is not equal on both nodes.
   *
   * @param docId empty for the collection's own commits
   * @param lacking the node that lacks commits, or does not show them
   * @param here the CIDs of the newest commits on this node; empty if it does not store them
   * @param there the CIDs of the newest commits on the peer; empty if it does not show them
   * @param detail a phrase that explains the finding; may be empty
   */
  public record Finding(
      Kind kind, String docId, Side lacking, List<String> here, List<String> there, String detail) {
    public Finding {
      here = List.copyOf(here);
      there = List.copyOf(there);
    }
  }

  /** Says why documents were not verified. {@code detail} is a phrase for the operator. */
  public record Unverified(Cause cause, String detail) {

    /** The ordinals are sent to peers. */
    public enum Cause {
      /** A node has removed documents, and has no markers of them. */
      EXPIRED_MARKERS,
      /** A node has removed the history that would show whether it has had a commit. */
      REMOVED_HISTORY,
      /** Changes have been on their way for over a minute. */
      OVERDUE,
      /** A node is not connected. */
      SILENT,
      /** No node reports this cause. It holds its ordinal. */
      OLD_VERSION,
      /** A node cannot compare documents, as a Go node. */
      UNSUPPORTED,
      /** The check could not be completed. */
      FAILED;

      public String label() {
        return name().toLowerCase(Locale.ROOT);
      }
    }
  }

  public CheckReport {
    counts = Map.copyOf(counts);
    findings = List.copyOf(findings);
    unverified = List.copyOf(unverified);
  }

  /** Creates the report of a collection that was not compared. */
  public static CheckReport unverified(String collection, Unverified.Cause cause, String detail) {
    return new CheckReport(
        collection, 0, Map.of(), 0, List.of(), List.of(new Unverified(cause, detail)));
  }

  public long count(Kind kind) {
    return counts.getOrDefault(kind, 0L);
  }

  /** Returns whether any document is lost, missing, different or unapplied. */
  public boolean hasDifferences() {
    return counts.keySet().stream().anyMatch(Kind::isDifference);
  }

  /** Returns this report as the peer sees it. */
  public CheckReport reversed() {
    List<Finding> reversed =
        findings.stream()
            .map(it ->
                new Finding(it.kind, it.docId, it.lacking.opposite(), it.there, it.here, it.detail))
            .toList();
    return new CheckReport(collection, documents, counts, repaired, reversed, unverified);
  }

  /** Returns this report with the repairs of an earlier check added. */
  public CheckReport after(CheckReport earlier) {
    return new CheckReport(
        collection, documents, counts, repaired + earlier.repaired, findings, unverified);
  }
}
