package io.defradb.replication.job.check;

import io.defradb.error.Causes;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.CheckOptions;
import io.defradb.replication.CheckReport;
import io.defradb.replication.CheckReport.Finding;
import io.defradb.replication.CheckReport.Kind;
import io.defradb.replication.CheckReport.Side;
import io.defradb.replication.CheckReport.Unverified.Cause;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.job.antientropy.HeadExchange;
import io.defradb.replication.job.antientropy.HeadReports;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.replication.protocol.headexchange.RangeComparison.HeadDifference;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lists the documents that differ from those of a peer, for {@code p2p compare}. Thread-safe and
 * non-blocking.
 *
 * @param exchange compares the heads alone, with a peer that has no checks
 */
public record PeerComparison(CheckContext context, PeerChecks checks, HeadExchange exchange) {

  /** Returns the differences that {@link io.defradb.replication.Replication#compare} describes. */
  public CompletionStage<List<DocumentDifference>> compare(
      PeerId peer, List<String> names, int max) {
    List<DocumentDifference> found = new ArrayList<>();
    return context
        .sets()
        .query(transaction -> HeadReports.collections(transaction.catalog(), names))
        .thenCompose(collections -> {
          CompletionStage<?> last = CompletableFuture.completedFuture(true);
          for (CollectionVersion collection : collections) {
            last = last.thenCompose(any -> add(peer, collection, found, max, !names.isEmpty()));
          }
          return last.thenApply(any -> found);
        });
  }

  private CompletionStage<Boolean> add(
      PeerId peer,
      CollectionVersion collection,
      List<DocumentDifference> found,
      int max,
      boolean isRequired) {
    int left = max - (int) found.stream().filter(DocumentDifference::isDocument).count();
    if (left <= 0) {
      return CompletableFuture.completedFuture(true);
    }
    CompletionStage<List<DocumentDifference>> compared =
        checks
            .compare(peer, collection, new CheckOptions(CheckOptions.Mode.LIST, left))
            .exceptionallyCompose(failure ->
                Causes.hasCode(failure, ErrorCode.PROTOCOL_NOT_SPOKEN)
                    ? compareHeads(peer, collection, left)
                    : CompletableFuture.failedFuture(failure))
            .thenApply(PeerComparison::differences);
    var lacking =
        DocumentDifference.ofCollection(collection.name(), "the peer does not have the collection");
    return (isRequired ? compared : ExchangeProtocol.unlessUnknown(compared, List.of(lacking)))
        .thenApply(found::addAll);
  }

  /** Compares with an earlier version, which hides what it has evicted and what only flows up. */
  private CompletionStage<CheckReport> compareHeads(
      PeerId peer, CollectionVersion collection, int max) {
    String id = collection.collectionId();
    var tally = new Tally(max);
    if (context.rules().members().sharesRights(peer)) {
      tally.add(
          Cause.OLD_VERSION,
          "the peer runs a version without checks, so the comparison ignores flows and evictions");
    }
    return context
        .unapplied()
        .request(peer, id, false)
        .thenCompose(problems ->
            context
                .sets()
                .query(
                    it -> new UnappliedChanges(it, collection, false).find(problems, any -> true)))
        .thenCombine(
            exchange.compare(peer, id, max),
            (unapplied, differences) -> {
              for (HeadDifference difference : differences) {
                Finding finding = finding(difference);
                Finding notShown = unapplied.remove(finding.docId());
                tally.add(
                    notShown == null
                        ? finding
                        : UnappliedChanges.withHeads(notShown, finding.there()));
              }
              unapplied.values().forEach(tally::add);
              return tally.report(collection.name(), 0);
            });
  }

  private static Finding finding(HeadDifference difference) {
    boolean isMissing = difference.here().isEmpty() || difference.there().isEmpty();
    return new Finding(
        isMissing ? Kind.MISSING : Kind.DIFFERENT,
        difference.docId().equals(ChainHeads.COLLECTION) ? "" : difference.docId().text(),
        Side.BOTH,
        difference.here().stream().map(Cid::toString).toList(),
        difference.there().stream().map(Cid::toString).toList(),
        "");
  }

  private static List<DocumentDifference> differences(CheckReport report) {
    List<DocumentDifference> all = new ArrayList<>();
    report.unverified().stream()
        .filter(it -> it.cause() != Cause.OVERDUE && it.cause() != Cause.REMOVED_HISTORY)
        .forEach(it -> all.add(DocumentDifference.ofCollection(report.collection(), it.detail())));
    report.findings().stream()
        .sorted(Comparator.comparing(Finding::docId))
        .map(it ->
            new DocumentDifference(
                report.collection(), it.docId(), it.here(), it.there(), it.kind(), error(it)))
        .forEach(all::add);
    return all;
  }

  private static String error(Finding finding) {
    String node = finding.lacking() == Side.HERE ? "this node" : "the peer";
    return finding.kind() == Kind.UNAPPLIED
        ? node + " does not show a change: " + finding.detail()
        : finding.detail();
  }
}
