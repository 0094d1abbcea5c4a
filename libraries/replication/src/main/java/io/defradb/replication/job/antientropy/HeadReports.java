package io.defradb.replication.job.antientropy;

import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import io.defradb.replication.CollectionDigest;
import io.defradb.replication.gate.digest.DocIdRange;
import io.defradb.replication.gate.digest.HeadSelection;
import io.defradb.replication.gate.digest.HeadSet;
import io.defradb.replication.gate.digest.HeadSets;
import io.defradb.schema.CollectionVersion;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;

/**
 * Produces the digests of collections, with which users check that replicas have converged.
 * Thread-safe.
 */
public record HeadReports(HeadSets sets) {

  /** Returns the digests of collections, sorted by name. Fails with COLLECTION_NOT_FOUND. */
  public CompletionStage<List<CollectionDigest>> digest(List<String> names) {
    return sets.query(transaction -> collections(transaction.catalog(), names))
        .thenCompose(collections -> forEach(collections, new ArrayList<>(), this::addDigest));
  }

  private CompletionStage<Boolean> addDigest(
      CollectionVersion collection, List<CollectionDigest> digests) {
    return sets.query(transaction -> hashUnapplied(transaction, collection))
        .thenCompose(hash ->
            sets.read(_ -> HeadSelection.all(collection), heads -> digest(collection, heads, hash)))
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

  /** Returns named collections, or all, sorted by name. Throws COLLECTION_NOT_FOUND. */
  public static List<CollectionVersion> collections(Catalog catalog, List<String> names) {
    return names.isEmpty()
        ? catalog.active()
        : names.stream().distinct().sorted().map(catalog::requireByName).toList();
  }
}
