package io.defradb.replication.job.check;

import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.CheckOptions;
import io.defradb.replication.CheckReport;
import io.defradb.replication.CheckReport.Finding;
import io.defradb.replication.CheckReport.Kind;
import io.defradb.replication.CheckReport.Side;
import io.defradb.replication.CheckReport.Unverified.Cause;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.job.antientropy.HeadReports;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Lists the documents that differ from those of a peer, for {@code p2p compare}. Thread-safe and
 * non-blocking.
 */
public record PeerComparison(CheckContext context, PeerChecks checks) {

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
            last = last.thenCompose(_ -> add(peer, collection, found, max, !names.isEmpty()));
          }
          return last.thenApply(_ -> found);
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
            .thenApply(PeerComparison::differences);
    var lacking =
        DocumentDifference.ofCollection(collection.name(), "the peer does not have the collection");
    return (isRequired ? compared : ExchangeProtocol.unlessUnknown(compared, List.of(lacking)))
        .thenApply(found::addAll);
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
