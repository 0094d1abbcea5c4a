package io.defradb.ddl;

import com.fasterxml.jackson.databind.node.ArrayNode;
import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.db.feed.EvictionHistory;
import io.defradb.db.merge.DeferredChanges;
import io.defradb.db.migrate.StrayLens;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.schema.ReservedNames;
import io.defradb.graphql.sdl.SdlReader;
import io.defradb.graphql.sdl.SdlTypes;
import io.defradb.graphql.view.ViewValidator;
import io.defradb.logging.Loggers;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.DocumentIdentity;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.IndexRequest;
import io.defradb.schema.Schema;
import io.defradb.schema.change.Activation;
import io.defradb.schema.change.AddedRelations;
import io.defradb.schema.change.DescribedVersions;
import io.defradb.schema.change.Migration;
import io.defradb.schema.draft.CollectionDraft;
import io.defradb.schema.draft.NewCollections;
import io.defradb.schema.rule.FieldPolicyRules;
import io.defradb.schema.rule.SchemaValidator;
import io.defradb.v019.schema.CollectionPatch;
import io.defradb.v019.schema.SchemaPatch;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Performs schema operations (DDL) in a transaction: adds, patches, activates, indexes, removes and
 * lists collections and views. Nothing is stored if a method throws; the caller commits. Lists are
 * sorted by version ID. Safe for use by many threads.
 */
public final class CollectionEditor {
  private static final Logger LOG = Loggers.get("db");
  private static final Comparator<CollectionVersion> BY_VERSION_ID =
      Comparator.comparing(CollectionVersion::versionId);

  private final SdlReader reader = new SdlReader();

  /**
   * Adds the types of an SDL text and its extensions of existing types, all or none.
   *
   * @return the new types in the order of the text, then the new versions of extended types
   * @throws DefraException INVALID_SCHEMA, INVALID_INDEX
   */
  public List<CollectionVersion> add(Transaction transaction, String sdl) {
    SdlTypes types = reader.readAll(sdl);
    new RepeatedTypes(transaction.catalog()).requireNew(types);
    return apply(transaction, types);
  }

  /**
   * Adds types like {@link #add}, and gives existing types the fields and indexes that they lack,
   * and the defaults and deprecations of the text. {@link SchemaFile#remaining} names what remains.
   */
  public List<CollectionVersion> addOrExtend(Transaction transaction, String sdl) {
    return apply(
        transaction, new RepeatedTypes(transaction.catalog()).asExtensions(reader.readAll(sdl)));
  }

  List<CollectionVersion> apply(Transaction transaction, SdlTypes types) {
    Catalog catalog = transaction.catalog();
    List<CollectionVersion> before = catalog.active();
    catalog.atomically(() -> {
      var properties = new FieldProperties(types, catalog);
      List<CollectionDraft> extensions = properties.additions();
      add(transaction, types.added(), extensions);
      if (!extensions.isEmpty()) {
        extend(transaction, types.added(), extensions);
        properties.store();
      }
    });
    DeferredChanges.applyToAddedFields(transaction, before);
    types.added().stream()
        .map(draft -> catalog.requireByName(draft.name()))
        .filter(CollectionVersion::isBranchable)
        .forEach(added -> transaction.afterCommit(() -> warnOfPermanence(added)));
    return Stream.concat(types.added().stream(), types.extensions().stream())
        .map(draft -> catalog.requireByName(draft.name()))
        .toList();
  }

  private static void warnOfPermanence(CollectionVersion branchable) {
    LOG.atWarn()
        .addKeyValue("Collection", branchable.name())
        .log("The documents of a branchable collection cannot be evicted, cut or erased");
  }

  private void extend(
      Transaction transaction, List<CollectionDraft> added, List<CollectionDraft> extensions) {
    Catalog catalog = transaction.catalog();
    ArrayNode patch = TypeExtension.patch(extensions, catalog);
    extensions.forEach(extension -> TypeExtension.protectFields(extension, transaction));
    if (!patch.isEmpty()) {
      patch(transaction, patch.toString(), null, true);
    }
    put(catalog, new AddedRelations(all(catalog)).apply(added, extensions, rules(transaction)));
    for (CollectionDraft extension : extensions) {
      CollectionVersion extended = catalog.requireByName(extension.name());
      extended
          .identity()
          .logicalTypes()
          .requireWidenedBy(extension.identity().logicalTypes(), extended.name());
      declare(catalog, extended, extension.identity().resolve(extended));
      for (IndexRequest index : extension.indexes()) {
        createIndex(transaction, catalog.requireByName(extension.name()), index);
      }
    }
  }

  /** Adds declarations such as a key to a collection, unless it has them. */
  private static void declare(
      Catalog catalog, CollectionVersion collection, DocumentIdentity more) {
    DocumentIdentity all = collection.identity().and(more, collection.name());
    if (!all.equals(collection.identity())) {
      put(catalog, List.of(collection.withIdentity(all)));
    }
  }

  /**
   * Adds the types of an SDL text as views; otherwise like {@link #add}.
   *
   * @param source returns the query of the views; called after the SDL was validated
   */
  public List<CollectionVersion> addView(
      Transaction transaction,
      String sdl,
      Function<Catalog, CollectionVersion.Source.Query> source) {
    List<CollectionDraft> drafts = reader.readViews(sdl);
    CollectionVersion.Source.Query query = source.apply(transaction.catalog());
    List<CollectionDraft> views = drafts.stream().map(draft -> draft.withSource(query)).toList();
    views.forEach(ViewValidator::checkDirectives);
    Catalog catalog = transaction.catalog();
    checkingViews(catalog, () -> add(transaction, views, List.of()));
    return views.stream().map(view -> catalog.requireByName(view.name())).toList();
  }

  /**
   * Applies collection versions that another node describes, see {@link DescribedVersions#apply},
   * and adds those of their indexes that an active version lacks. Indexes of this node stay.
   *
   * @return the versions that were added or changed
   * @throws DefraException INVALID_SCHEMA, UNIQUE_VIOLATION
   */
  public List<CollectionVersion> takeOver(
      Transaction transaction, List<CollectionVersion> described) {
    Catalog catalog = transaction.catalog();
    List<CollectionVersion> known = catalog.all();
    List<CollectionVersion> changes =
        new DescribedVersions(rules(transaction))
            .apply(sorted(all(catalog)), described).stream()
                .map(version -> withPresentIndexes(version, catalog))
                .toList();
    changes.forEach(version -> requirePolicy(version, known));
    if (!changes.isEmpty()) {
      ReservedNames.checkDescribed(changes, all(catalog));
    }
    catalog.atomically(() -> {
      if (!changes.isEmpty()) {
        catalog.put(changes);
      }
      for (CollectionVersion version : described) {
        addMissingIndexes(catalog, version);
        catalog
            .activeById(version.collectionId())
            .ifPresent(here -> declare(catalog, here, version.identity()));
      }
    });
    if (changes.stream().anyMatch(version -> version.transformJson() != null)) {
      StrayLens.find(transaction).forEach(stray -> transaction.afterCommit(stray::log));
    }
    return changes;
  }

  private static void addMissingIndexes(Catalog catalog, CollectionVersion described) {
    for (IndexDescription index : described.indexes()) {
      catalog
          .byVersionId(described.versionId())
          .filter(CollectionVersion::isActive)
          .filter(here -> here.indexes().stream().noneMatch(it -> it.name().equals(index.name())))
          .ifPresent(here -> catalog.createIndex(here, index));
    }
  }

  /** Gives a version that replaces another one the indexes of that one, if it has their fields. */
  private static CollectionVersion withPresentIndexes(CollectionVersion version, Catalog catalog) {
    return catalog
        .activeById(version.collectionId())
        .filter(before -> version.isActive())
        .map(before ->
            before.indexes().stream()
                .filter(index ->
                    index.fields().stream()
                        .allMatch(field -> version.field(field.name()).isPresent()))
                .toList())
        .map(version::withIndexes)
        .orElse(version);
  }

  private static SchemaValidator rules(Transaction transaction) {
    return new SchemaValidator(transaction.access());
  }

  private static void add(
      Transaction transaction, List<CollectionDraft> drafts, List<CollectionDraft> extensions) {
    Catalog catalog = transaction.catalog();
    List<CollectionVersion> made =
        new NewCollections(rules(transaction)).make(drafts, extensions, sorted(catalog.active()));
    List<CollectionVersion> known = catalog.all();
    ReservedNames.check(made, all(catalog));
    made.forEach(version -> requirePolicy(version, known));
    made.forEach(version -> requireEmbeddings(version, known));
    if (!made.isEmpty()) {
      catalog.add(made);
    }
  }

  /**
   * Removes collections and views from this node only, all or none. Their commits stay in the log,
   * and peers keep their data.
   *
   * @param isForced whether to remove collections that have documents
   * @return IDs of the removed collections
   * @throws DefraException COLLECTION_NOT_FOUND; INVALID_ARGUMENT when a collection has documents
   *     or others need it; FORBIDDEN when the caller may not delete a document
   */
  public Set<String> remove(
      Transaction transaction, Principal principal, List<String> names, boolean isForced) {
    var removal = new CollectionRemoval(transaction, names);
    Set<String> removed = removal.check(principal, isForced);
    Catalog catalog = transaction.catalog();
    catalog.atomically(() -> {
      removal.removeRelationships();
      removal.recordLosses();
      EvictionHistory.beforeDrop(transaction, removed);
      removed.forEach(transaction::noteLostStates);
      catalog.remove(removed);
    });
    return removed;
  }

  /** Returns all versions except those of removed collections, which remain only in the log. */
  static List<CollectionVersion> all(Catalog catalog) {
    return catalog.all().stream()
        .filter(version -> !catalog.isRemoved(version.collectionId()))
        .toList();
  }

  /**
   * Applies a schema patch, see {@link SchemaPatch#apply}. Returns whether anything changed.
   *
   * @throws DefraException INVALID_PATCH, INVALID_SCHEMA
   */
  public boolean patchSchemas(
      Transaction transaction, String patch, @Nullable String migrationJson, boolean isMadeActive) {
    List<CollectionVersion> before = transaction.catalog().active();
    boolean isChanged = patch(transaction, patch, migrationJson, isMadeActive);
    DeferredChanges.applyToAddedFields(transaction, before);
    return isChanged;
  }

  private static boolean patch(
      Transaction transaction, String patch, @Nullable String migrationJson, boolean isMadeActive) {
    Catalog catalog = transaction.catalog();
    var schemaPatch = new SchemaPatch(rules(transaction));
    List<CollectionVersion> changes =
        schemaPatch.apply(sorted(all(catalog)), patch, migrationJson, isMadeActive);
    put(catalog, changes);
    return !changes.isEmpty();
  }

  /**
   * Applies a patch to collection descriptions, see {@link CollectionPatch#apply}.
   *
   * @throws DefraException INVALID_PATCH, INVALID_SCHEMA
   */
  public void patchCollections(Transaction transaction, String patch) {
    Catalog catalog = transaction.catalog();
    var collectionPatch = new CollectionPatch(rules(transaction));
    List<CollectionVersion> changes = collectionPatch.apply(sorted(all(catalog)), patch);
    List<CollectionVersion> withNewLens =
        changes.stream().filter(it -> changesLens(it, catalog)).toList();
    put(catalog, changes);
    withNewLens.forEach(version -> StrayLens.markIntended(transaction, version));
  }

  private static boolean changesLens(CollectionVersion changed, Catalog catalog) {
    return catalog
        .anyByVersionId(changed.versionId())
        .filter(stored -> !Objects.equals(stored.transformJson(), changed.transformJson()))
        .isPresent();
  }

  /**
   * Sets the lens between two versions. Either version may still be unknown; see {@link
   * Migration#set}.
   *
   * @throws DefraException INVALID_ARGUMENT, TOO_LARGE
   */
  public void setMigration(
      Transaction transaction, String sourceId, String destinationId, String lensJson) {
    Catalog catalog = transaction.catalog();
    for (String versionId : List.of(sourceId, destinationId)) {
      if (catalog.byVersionId(versionId).isPresent()
          && all(catalog).stream().noneMatch(it -> it.versionId().equals(versionId))) {
        throw new DefraException(
            ErrorCode.COLLECTION_NOT_FOUND, "collection not found", "VersionID", versionId);
      }
    }
    put(catalog, Migration.set(all(catalog), sourceId, destinationId, lensJson));
    StrayLens.markIntended(transaction, known(catalog.anyByVersionId(destinationId)));
  }

  /**
   * Makes a version the active one of its collection.
   *
   * @throws DefraException INVALID_ARGUMENT, KEY_NOT_FOUND, INVALID_SCHEMA
   */
  public void activate(Transaction transaction, String versionId) {
    Catalog catalog = transaction.catalog();
    put(catalog, Activation.activate(all(catalog), versionId));
  }

  /**
   * Requires the same policy as the other versions of the collection. An inactive version can be
   * added again while its documents still exist and are protected. It may get a policy if it had
   * none, unless another version would stay without one.
   */
  static void requirePolicy(CollectionVersion added, List<CollectionVersion> known) {
    for (CollectionVersion version : known) {
      boolean isReplaced = version.versionId().equals(added.versionId());
      if (version.collectionId().equals(added.collectionId())
          && !version.isAwaited()
          && !(isReplaced && version.policy() == null)
          && !FieldPolicyRules.keepsProtection(version, added)) {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA,
            "collection policy cannot be mutated",
            "CollectionID",
            added.versionId());
      }
    }
  }

  /**
   * Requires the same embeddings when a version with a policy is added again, because documents are
   * sent to the embedding provider.
   */
  private static void requireEmbeddings(CollectionVersion added, List<CollectionVersion> known) {
    for (CollectionVersion version : known) {
      if (version.versionId().equals(added.versionId())
          && version.policy() != null
          && !version.vectorEmbeddings().equals(added.vectorEmbeddings())) {
        throw new DefraException(
            ErrorCode.INVALID_SCHEMA,
            "embeddings of a collection with a policy cannot be mutated",
            "CollectionID",
            added.versionId());
      }
    }
  }

  private static void put(Catalog catalog, List<CollectionVersion> changes) {
    if (!changes.isEmpty()) {
      ReservedNames.check(changes, all(catalog));
      checkingViews(catalog, () -> catalog.put(changes));
    }
  }

  /** Makes a change, and undoes it if it adds an invalid view or breaks an existing one. */
  private static void checkingViews(Catalog catalog, Runnable change) {
    var views = new ViewValidator(catalog);
    catalog.atomically(() -> {
      change.run();
      views.check();
    });
  }

  /**
   * Returns the descriptions of collection versions.
   *
   * @throws DefraException KEY_NOT_FOUND for an unknown version ID
   */
  public List<CollectionVersion> find(Transaction transaction, CollectionFilter filter) {
    Catalog catalog = transaction.catalog();
    if (filter.name() != null) {
      return catalog.activeByName(filter.name()).stream()
          .filter(it -> filter.versionId() == null || it.versionId().equals(filter.versionId()))
          .toList();
    }
    if (filter.versionId() != null) {
      return List.of(known(catalog.anyByVersionId(filter.versionId())));
    }
    String collectionId = filter.collectionId();
    return sorted(filter.isInactiveShown() ? all(catalog) : catalog.active()).stream()
        .filter(version -> collectionId == null || version.collectionId().equals(collectionId))
        .toList();
  }

  /**
   * Returns the schemas of active and inactive versions.
   *
   * @throws DefraException KEY_NOT_FOUND for an unknown version ID
   */
  public List<Schema> findSchemas(Transaction transaction, SchemaFilter filter) {
    Catalog catalog = transaction.catalog();
    String root = filter.root();
    String name = filter.name();
    return schemas(catalog, filter.versionId())
        .filter(schema -> root == null || schema.root().equals(root))
        .filter(schema -> name == null || schema.name().equals(name))
        .toList();
  }

  private static Stream<Schema> schemas(Catalog catalog, @Nullable String versionId) {
    if (versionId == null) {
      return sorted(all(catalog)).stream()
          .filter(version -> !version.isAwaited())
          .map(CollectionVersion::schema);
    }
    return Stream.of(known(catalog.byVersionId(versionId)).schema());
  }

  /** Returns the active version of the collection with this name. */
  public Optional<CollectionVersion> collection(Transaction transaction, String name) {
    return transaction.catalog().activeByName(name);
  }

  /**
   * Creates an index and fills it from the existing documents.
   *
   * @throws DefraException INVALID_INDEX, UNIQUE_VIOLATION
   */
  public IndexDescription createIndex(
      Transaction transaction, CollectionVersion collection, IndexRequest request) {
    int lastId = collection.indexes().stream().mapToInt(IndexDescription::id).max().orElse(0);
    return transaction.catalog().createIndex(collection, request.describe(collection, lastId + 1));
  }

  /**
   * Drops an index.
   *
   * @throws DefraException INDEX_NOT_FOUND
   */
  public void dropIndex(Transaction transaction, CollectionVersion collection, String name) {
    if (collection.indexes().stream().noneMatch(index -> index.name().equals(name))) {
      throw new DefraException(
          ErrorCode.INDEX_NOT_FOUND, "index with name doesn't exists", "Name", name);
    }
    transaction.catalog().dropIndex(collection, name);
  }

  private static CollectionVersion known(Optional<CollectionVersion> version) {
    return version.orElseThrow(() -> new DefraException(ErrorCode.KEY_NOT_FOUND, "key not found"));
  }

  private static List<CollectionVersion> sorted(List<CollectionVersion> versions) {
    return versions.stream().sorted(BY_VERSION_ID).toList();
  }
}
