package io.defradb.db.migrate;

import io.defradb.db.StoredDocument;
import io.defradb.db.catalog.CatalogState;
import io.defradb.db.keys.RecordView;
import io.defradb.document.DocId;
import io.defradb.lens.ItemSource;
import io.defradb.lens.LensConfig;
import io.defradb.lens.Lenses;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Migrates documents on read from the schema version with which they were written to the requested
 * one, by running lenses (WASM transforms). A lens is started for the first document that needs it,
 * and reused for all others. Not thread-safe.
 */
public final class Migrations {
  private final Supplier<CatalogState> catalog;
  private final Lenses lenses;
  private final Map<String, Optional<Pipeline>> pipelines = new HashMap<>();
  private final Map<MigrationPath.Step, RunningLens> running = new HashMap<>();
  private long generation;

  public Migrations(Supplier<CatalogState> catalog, Lenses lenses) {
    this.catalog = catalog;
    this.lenses = lenses;
  }

  /** Returns whether documents of the collection may differ from their stored form. */
  public boolean areFor(CollectionVersion collection) {
    return catalog.get().migrated().contains(collection.collectionId())
        || lenses.hasRegistered(); // registered lenses are not in the descriptions
  }

  /**
   * Returns the document as it appears in {@code collection}: {@code plain} if no lens applies,
   * null if a lens removes it.
   *
   * @throws io.defradb.error.DefraException if a lens fails
   */
  public @Nullable StoredDocument migrate(
      CollectionVersion collection, StoredDocument plain, RecordView record) {
    Pipeline pipeline = pipeline(collection, record.schemaVersion());
    if (pipeline == null) {
      return plain;
    }
    Map<Integer, Bytes> values = pipeline.values(plain.docId(), record);
    return values == null
        ? null
        : new MigratedDocument(collection, plain.docId(), plain.isDeleted(), values);
  }

  /**
   * Returns the transformed values by index of the field; empty if no lens applies, or a lens
   * removes the document.
   */
  public Optional<Map<Integer, Bytes>> values(
      CollectionVersion collection, DocId docId, RecordView record) {
    Pipeline pipeline = pipeline(collection, record.schemaVersion());
    return pipeline == null
        ? Optional.empty()
        : Optional.ofNullable(pipeline.values(docId, record));
  }

  private @Nullable Pipeline pipeline(CollectionVersion collection, int writtenNumber) {
    CatalogState state = catalog.get();
    if (state.generation() != generation) {
      pipelines.clear();
      running.clear();
      generation = state.generation();
    }
    String writtenId = state.versionId(writtenNumber);
    if (writtenId == null || writtenId.equals(collection.versionId())) {
      return null;
    }
    return pipelines
        .computeIfAbsent(
            writtenId + "/" + collection.versionId(),
            it -> Optional.ofNullable(open(state, writtenId, collection)))
        .orElse(null);
  }

  private @Nullable Pipeline open(
      CatalogState state, String writtenId, CollectionVersion collection) {
    CollectionVersion written = state.versions().get(writtenId);
    var path = new MigrationPath(state.versionsOf(collection.collectionId()), lenses);
    List<MigrationPath.Step> steps = path.steps(writtenId, collection.versionId());
    if (written == null || written.isAwaited() || steps.isEmpty()) {
      return null;
    }
    List<RunningLens> way =
        steps.stream()
            .map(step -> running.computeIfAbsent(step, it -> new RunningLens(it.lens(), lenses)))
            .toList();
    return new Pipeline(written, collection, way);
  }

  /** The lenses between two versions. */
  private record Pipeline(
      CollectionVersion written, CollectionVersion wanted, List<RunningLens> way) {
    @Nullable Map<Integer, Bytes> values(DocId docId, RecordView record) {
      byte[] item = DocumentItem.write(written, docId, record);
      for (RunningLens lens : way) {
        item = lens.pass(docId, item);
        if (item == null) {
          return null;
        }
      }
      Map<Integer, Bytes> values = DocumentItem.values(wanted, DocumentItem.read(item));
      for (String name : wanted.fieldPolicies().keySet()) { // a lens has no permission to update
        int index = wanted.indexOf(name);
        if (index >= 0) {
          values.put(index, record.value(wanted.fieldNumber(index)));
        }
      }
      return values;
    }
  }

  /** A started lens that transforms documents one at a time. */
  private static final class RunningLens {
    private final ItemSource out;
    private byte @Nullable [] pending;

    RunningLens(LensConfig lens, Lenses lenses) {
      this.out = lenses.open(lens, this::take);
    }

    private byte @Nullable [] take() {
      byte[] item = pending;
      pending = null;
      return item;
    }

    /** Returns the transformed document, or {@code null} if the lens removes it. */
    byte @Nullable [] pass(DocId docId, byte[] item) {
      pending = item;
      for (byte[] made = out.next(); made != null; made = out.next()) {
        if (DocumentItem.isOf(docId, DocumentItem.read(made))) {
          return made;
        }
      }
      return null;
    }
  }
}
