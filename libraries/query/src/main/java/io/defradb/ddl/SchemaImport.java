package io.defradb.ddl;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.RetryingTransactions;
import io.defradb.db.Transaction;
import io.defradb.db.keys.StoredFields;
import io.defradb.document.FieldKind;
import io.defradb.document.ReceivedValueValidator;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.RelationCompletion;
import io.defradb.schema.VersionVerifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Adds another node's collections with their version history, so that both nodes have the same IDs.
 * An import is atomic and can be repeated. Fields, indexes and declarations of this node stay.
 * Thread-safe.
 */
public record SchemaImport(Database database) {
  /** Limits the memory of a transaction, because a version takes some kilobytes. */
  static final int VERSIONS_TOGETHER_MAX = 2_000;

  /**
   * The collections to import, and the treatment of their existing documents.
   *
   * @param collections names; empty for all
   * @param movesDocuments whether a collection with documents may be replaced by one with another
   *     ID
   * @param principal writes the moved documents
   */
  public record Request(
      List<String> collections, Predicate<CollectionVersion> movesDocuments, Principal principal) {
    public Request {
      collections = List.copyOf(collections);
    }

    /** Creates a request that moves the documents of all replaced collections, or of none. */
    public Request(List<String> collections, boolean movesDocuments, Principal principal) {
      this(collections, _ -> movesDocuments, principal);
    }
  }

  /** The effect of an import on one collection. */
  public enum Outcome {
    ADDED,
    /** The collection got another version, or fields, indexes or declarations. */
    EXTENDED,
    UNCHANGED,
    /** A collection with the same name and another ID was dropped. */
    REPLACED
  }

  /** A collection with its active version after the import. */
  public record Change(
      @JsonProperty("Name") String name,
      @JsonProperty("CollectionID") String collectionId,
      @JsonProperty("VersionID") String versionId,
      @JsonProperty("Outcome") Outcome outcome,
      @JsonProperty("MovedDocuments") long movedDocuments) {}

  /**
   * The effect of an import.
   *
   * @param omitted what was not imported, for users
   * @param droppedIds the former IDs of replaced collections
   * @param keptDefaults the fields whose defaults stay although the other node has others
   */
  public record Result(
      List<Change> collections,
      List<String> omitted,
      Set<String> droppedIds,
      List<String> keptDefaults) {}

  /**
   * Imports collections in a transaction of its own. Of a long history, the versions that change
   * nothing follow in further transactions; after an interruption, the next import adds them.
   *
   * @throws DefraException COLLECTION_NOT_FOUND, INVALID_SCHEMA, UNIQUE_VIOLATION
   */
  public Result apply(SchemaOffer offer, Request request) {
    List<CollectionVersion> history = new ArrayList<>();
    Result result =
        inTransaction(transaction -> {
          history.clear();
          return apply(transaction, offer, request, history::add);
        });
    for (int from = 0; from < history.size(); from += VERSIONS_TOGETHER_MAX) {
      List<CollectionVersion> part =
          history.subList(from, Math.min(history.size(), from + VERSIONS_TOGETHER_MAX));
      inTransaction(transaction -> addMissing(transaction.catalog(), part));
    }
    return result;
  }

  private static int addMissing(Catalog catalog, List<CollectionVersion> versions) {
    List<CollectionVersion> missing =
        versions.stream()
            .filter(it ->
                !catalog.isRemoved(it.collectionId())
                    && catalog.anyByVersionId(it.versionId()).isEmpty())
            .toList();
    if (!missing.isEmpty()) {
      catalog.put(missing);
    }
    return missing.size();
  }

  private <T> T inTransaction(Function<Transaction, T> work) {
    return new RetryingTransactions(database, ConflictRetry.OWN.retriesMax()).transact(false, work);
  }

  /**
   * Imports collections in a transaction of this database. The caller commits it, or discards it if
   * this method throws.
   *
   * @throws DefraException COLLECTION_NOT_FOUND, INVALID_SCHEMA, UNIQUE_VIOLATION
   */
  public Result apply(Transaction transaction, SchemaOffer offer, Request request) {
    return apply(transaction, offer, request, _ -> false);
  }

  /** {@code defers} returns true for an inactive version that the caller stores later. */
  private Result apply(
      Transaction transaction,
      SchemaOffer offer,
      Request request,
      Predicate<CollectionVersion> defers) {
    SchemaOffer selected = SchemaOffer.select(offer.versions(), request.collections(), _ -> true);
    Set<String> omitted = new TreeSet<>(offer.omitted());
    omitted.addAll(selected.omitted());
    List<CollectionVersion> versions =
        verified(selected.versions(), transaction.catalog(), omitted);
    try (Transaction before = database.begin(true)) {
      return apply(
          transaction, before, new ImportPlan(transaction, versions, omitted), request, defers);
    }
  }

  private static Result apply(
      Transaction transaction,
      Transaction before,
      ImportPlan plan,
      Request request,
      Predicate<CollectionVersion> defers) {
    Catalog catalog = transaction.catalog();
    Map<String, CollectionVersion> former = SchemaOffer.activeByName(catalog.active());
    var move = new DocumentMove(transaction, before, request.principal(), plan.newIds().keySet());
    move.check(request.movesDocuments());
    plan.store(defers);
    Map<String, Long> moved = move.run();
    List<Change> changes = new ArrayList<>();
    for (String name : plan.names()) {
      CollectionVersion now = catalog.requireByName(name);
      changes.add(
          new Change(
              name,
              now.collectionId(),
              now.versionId(),
              outcome(former.get(name), now),
              moved.getOrDefault(name, 0L)));
    }
    return new Result(
        List.copyOf(changes),
        plan.omitted(),
        Set.copyOf(plan.newIds().keySet()),
        plan.keptDefaults());
  }

  private static Outcome outcome(@Nullable CollectionVersion former, CollectionVersion now) {
    if (former == null) {
      return Outcome.ADDED;
    }
    if (!former.collectionId().equals(now.collectionId())) {
      return Outcome.REPLACED;
    }
    return former.equals(now) ? Outcome.UNCHANGED : Outcome.EXTENDED;
  }

  private static List<CollectionVersion> verified(
      List<CollectionVersion> versions, Catalog catalog, Set<String> omitted) {
    var verifier = new VersionVerifier(versions);
    var completion = new RelationCompletion(SchemaOffer.activeByName(versions));
    List<CollectionVersion> verified = new ArrayList<>();
    for (CollectionVersion version : versions) {
      // An offer can leave out the predecessor of a version that this node has.
      boolean isStored =
          catalog
              .byVersionId(version.versionId())
              .filter(it ->
                  it.schema().equals(version.schema()) && it.sources().equals(version.sources()))
              .isPresent();
      if ((isStored ? VersionVerifier.agreesWithSchema(version) : verifier.isValid(version))
          && version.fields().stream().allMatch(SchemaImport::holdsDefault)) {
        verified.add(completion.complete(version));
      } else if (version.isActive()) {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA,
            "the peer's description of a type is invalid or does not match its version ID",
            "Name",
            version.name(),
            "VersionID",
            version.versionId());
      } else {
        omitted.add(
            "version "
                + version.versionId()
                + " of "
                + version.name()
                + ", whose ID cannot be verified");
      }
    }
    return verified;
  }

  private static boolean holdsDefault(CollectionField field) {
    if (field.defaultValue() == null) {
      return true;
    }
    FieldKind kind = StoredFields.kind(field);
    Bytes value = Bytes.wrap(ValueCbor.encode(kind, field.defaultValue()));
    return ReceivedValueValidator.orNull(kind, value).equals(value);
  }
}
