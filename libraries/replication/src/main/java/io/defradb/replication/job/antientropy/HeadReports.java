package io.defradb.replication.job.antientropy;

import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.multiformats.Sha256;
import io.defradb.replication.CollectionDigest;
import io.defradb.replication.DocumentDifference;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.digest.DocIdRange;
import io.defradb.replication.gate.digest.HeadSelection;
import io.defradb.replication.gate.digest.HeadSet;
import io.defradb.replication.gate.digest.HeadSets;
import io.defradb.replication.protocol.headexchange.ExchangeProtocol;
import io.defradb.replication.protocol.headexchange.RangeComparison.HeadDifference;
import io.defradb.replication.protocol.headexchange.UnappliedDocuments;
import io.defradb.schema.CollectionVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Produces the reports with which users check that replicas have converged: a digest of each
 * collection, and the documents that differ from a peer's. Thread-safe.
 */
public record HeadReports(HeadSets sets, HeadExchange exchange, UnappliedDocuments unapplied) {

  /** Returns the digests of collections, sorted by name. Fails with COLLECTION_NOT_FOUND. */
  public CompletionStage<List<CollectionDigest>> digest(List<String> names) {
    return sets.query(transaction -> collections(transaction.catalog(), names))
        .thenCompose(collections -> forEach(collections, new ArrayList<>(), this::addDigest));
  }

  private CompletionStage<Boolean> addDigest(
      CollectionVersion collection, List<CollectionDigest> digests) {
    return sets.query(transaction -> hashUnapplied(transaction, collection))
        .thenCompose(
            hash ->
                sets.read(
                    any -> HeadSelection.all(collection), heads -> digest(collection, heads, hash)))
        .thenApply(digests::add);
  }

  /**
   * Returns a hash of the fields that this node does not show, empty if there are none. It makes
   * the digest differ from that of a node that shows the values of the same commits.
   */
  private static String hashUnapplied(Transaction transaction, CollectionVersion collection) {
    var hash = new StringBuilder();
    transaction
        .merger()
        .scanUnappliedFields(
            collection,
            field -> {
              String text = hash + " " + field.docId().text() + " " + field.field();
              hash.replace(
                  0,
                  hash.length(),
                  Bytes.wrap(Sha256.hash(text.getBytes(StandardCharsets.UTF_8))).toHex());
              return true;
            });
    return hash.toString();
  }

  private static CollectionDigest digest(
      CollectionVersion collection, HeadSet heads, String unappliedHash) {
    return new CollectionDigest(
        collection.name(),
        collection.collectionId(),
        heads.countDocuments(),
        heads.sum(DocIdRange.ALL).digest(collection.collectionId() + unappliedHash).toHex());
  }

  /**
   * Returns the documents that differ from those of a peer. See {@link HeadExchange#compare}.
   *
   * @param names collections; empty = all, with an entry for each that the peer lacks
   * @param max maximum number of documents
   */
  public CompletionStage<List<DocumentDifference>> compare(
      PeerId peer, List<String> names, int max) {
    return sets.query(transaction -> collections(transaction.catalog(), names))
        .thenCompose(
            collections ->
                forEach(
                    collections,
                    new ArrayList<>(),
                    (collection, found) ->
                        addDifferences(peer, collection, found, max, !names.isEmpty())));
  }

  private CompletionStage<Boolean> addDifferences(
      PeerId peer,
      CollectionVersion collection,
      List<DocumentDifference> found,
      int max,
      boolean isRequired) {
    long left =
        max
            - found.stream()
                .filter(next -> !next.docId().isEmpty() || next.error().isEmpty())
                .count();
    if (left <= 0) {
      return CompletableFuture.completedFuture(true);
    }
    CompletionStage<List<DocumentDifference>> compared =
        exchange
            .compare(peer, collection.collectionId(), (int) left)
            .thenApply(
                differences -> differences.stream().map(next -> report(collection, next)).toList())
            .thenCompose(differences -> withUnapplied(peer, collection, differences, (int) left));
    var lacking =
        DocumentDifference.ofCollection(collection.name(), "the peer does not have the collection");
    return (isRequired ? compared : ExchangeProtocol.unlessUnknown(compared, List.of(lacking)))
        .thenApply(found::addAll);
  }

  /** Adds the documents with a value that one of the nodes has stored and does not show. */
  private CompletionStage<List<DocumentDifference>> withUnapplied(
      PeerId peer, CollectionVersion collection, List<DocumentDifference> differences, int max) {
    return unapplied
        .request(peer, collection.collectionId(), false)
        .thenCompose(
            peerProblems ->
                sets.query(
                    transaction ->
                        new UnappliedDifferences(transaction, collection)
                            .add(differences, peerProblems, max)));
  }

  /** Adds the results for each collection, one after the other, and returns all results. */
  private static <T> CompletionStage<List<T>> forEach(
      List<CollectionVersion> collections,
      List<T> results,
      BiFunction<CollectionVersion, List<T>, CompletionStage<Boolean>> action) {
    CompletionStage<Boolean> last = CompletableFuture.completedFuture(true);
    for (CollectionVersion collection : collections) {
      last = last.thenCompose(done -> action.apply(collection, results));
    }
    return last.thenApply(done -> results);
  }

  /** Removes what is stored about deleted collections. */
  public void forget(Set<String> collectionIds) {
    sets.forget(collectionIds);
  }

  private static DocumentDifference report(
      CollectionVersion collection, HeadDifference difference) {
    boolean isCollection = difference.docId().equals(ChainHeads.COLLECTION);
    return new DocumentDifference(
        collection.name(),
        isCollection ? "" : difference.docId().text(),
        difference.here().stream().map(Cid::toString).toList(),
        difference.there().stream().map(Cid::toString).toList());
  }

  private static List<CollectionVersion> collections(Catalog catalog, List<String> names) {
    return names.isEmpty()
        ? catalog.active()
        : names.stream().distinct().sorted().map(catalog::requireByName).toList();
  }
}
