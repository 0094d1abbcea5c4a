package io.defradb.db.migrate;

import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.db.account.Notice;
import io.defradb.db.local.Codec;
import io.defradb.db.local.LocalTable;
import io.defradb.db.local.RecordKind;
import io.defradb.error.DefraException;
import io.defradb.lens.LensConfig;
import io.defradb.logging.Loggers;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A lens on a type that its patch has not changed. Go nodes and older stores have the lens of a
 * patch with the new version of every type that has a relation. Such a version adds no field, and
 * has the same lens as a version of another type that adds one. It is only reported, because an
 * operator can have set it on purpose.
 *
 * @param collection the name of the type that has the stray lens
 * @param versionId the version that has it
 * @param patched the name of the type for which the lens was given
 */
public record StrayLens(String collection, String versionId, String patched) {

  private static final LocalTable<String, Boolean> INTENDED =
      LocalTable.of(RecordKind.INTENDED_LENS, Codec.TEXT, Codec.EMPTY.after(1));

  /** Returns the stray lenses of active and inactive versions, sorted by collection. */
  public static List<StrayLens> find(Transaction transaction) {
    Catalog catalog = transaction.catalog();
    Map<String, List<CollectionVersion>> patchedByLens = new HashMap<>();
    List<CollectionVersion> unchanged = new ArrayList<>();
    for (CollectionVersion version : catalog.all()) {
      CollectionVersion previous =
          version.previousVersionId().flatMap(catalog::byVersionId).orElse(null);
      if (previous == null || version.isAwaited() || !hasLens(version)) {
        continue;
      }
      if (version.schema().addsFieldsTo(previous.schema())) {
        patchedByLens
            .computeIfAbsent(version.transformJson(), it -> new ArrayList<>())
            .add(version);
      } else if (!catalog.isRemoved(version.collectionId())
          && !INTENDED.contains(transaction.local(), version.versionId())) {
        unchanged.add(version);
      }
    }
    List<StrayLens> found = new ArrayList<>();
    for (CollectionVersion version : unchanged) {
      patchedByLens.getOrDefault(version.transformJson(), List.of()).stream()
          .filter(it -> !it.collectionId().equals(version.collectionId()))
          .findFirst()
          .ifPresent(
              it -> found.add(new StrayLens(version.name(), version.versionId(), it.name())));
    }
    return found;
  }

  /** Records that an operator has set the lens of this very version, so that it is not reported. */
  public static void markIntended(Transaction transaction, CollectionVersion version) {
    if (hasLens(version)) {
      INTENDED.put(transaction.local(), version.versionId(), true);
    }
  }

  private static boolean hasLens(CollectionVersion version) {
    String json = version.transformJson();
    try {
      return json != null && !version.isView() && !LensConfig.parse(json).modules().isEmpty();
    } catch (DefraException invalid) {
      return false; // a schema patch rejects such a lens, and it must not prevent a start
    }
  }

  /** Returns the effect and the remedy. It is short enough for the report of a fleet's member. */
  public String detail() {
    return "it has the lens of a patch of "
        + patched
        + ", which can erase its values. Remove it: defradb client collection patch"
        + " '[{\"op\":\"replace\",\"path\":\"/"
        + versionId
        + "/Sources/0/Transform\",\"value\":null}]'. Then run defradb verify, and defradb repair"
        + " if values differ; both skip types with a lens. To keep the lens, set it again with lens set";
  }

  /** Writes the warning to the log. */
  public void log() {
    Loggers.get("db")
        .warn(
            "A version of {} has a stray lens ({}): {}",
            collection,
            Notice.STRAY_LENS.label(),
            detail());
  }
}
