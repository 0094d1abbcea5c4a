package io.defradb.connect.iceberg.table;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.ExpireSnapshots;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.ManifestWriter;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.RewriteManifests;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.io.OutputFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Completes erasures, after their rows have left the current data files. It removes the other
 * copies: column bounds in manifests, earlier snapshots, and unused files. The position records
 * completion last, so the next writer repeats an interrupted purge.
 */
final class HistoryPurge {
  private static final Logger LOG = LoggerFactory.getLogger(HistoryPurge.class);
  private static final int FILES_IN_MESSAGE_MAX = 10;

  /** The table property with the number of erasures that the operator has completed. */
  private static final String CONFIRMED = "defradb.purged";

  private HistoryPurge() {}

  static boolean isDue(TableVersion version) {
    return version.position().purged() < version.position().erasedCount();
  }

  static void run(Commits commits, OrphanRemoval orphans) throws IOException {
    TableVersion latest = commits.latest();
    long erased = latest.position().erasedCount();
    if (Long.toString(erased).equals(latest.table().properties().get(CONFIRMED))) {
      commits.update(position -> position.withPurged(erased));
      return;
    }
    TableVersion clean = commits.retry(HistoryPurge::dropDeletedEntries);
    Optional<String> reason = CatalogLimits.findReasonToKeepFiles(clean.table());
    if (reason.isPresent()) {
      throw clean.unusable(
          reason.get() + ". Its earlier files still have erased values. " + confirmation(clean));
    }
    long firstKept = clean.table().currentSnapshot().sequenceNumber();
    commits.retry(version -> expireBefore(version, firstKept));
    List<String> remaining;
    try {
      remaining = orphans.run().withErasedValues();
    } catch (ListingException e) {
      throw new IOException(
          "unused files may have erased values, and %s. %s"
              .formatted(e.getMessage(), confirmation(clean)),
          e);
    }
    if (!remaining.isEmpty()) {
      remaining.forEach(file -> LOG.error("The file {} may have erased values", file));
      throw clean.unusable(
          ("has %d unused files of other programs or in former folders that may have erased values."
                  + " The worker's log lists all, beginning with %s. Check that no program is about to"
                  + " commit them, and that no renamed or copied table uses them. Then delete them and"
                  + " restart the task. %s")
              .formatted(
                  remaining.size(),
                  remaining.subList(0, Math.min(remaining.size(), FILES_IN_MESSAGE_MAX)),
                  confirmation(clean)));
    }
    requireNoPartitionSummaries(clean);
    commits.update(position -> position.withPurged(clean.position().erasedCount()));
  }

  /** The summaries of snapshots stay in earlier metadata files after their expiry. */
  private static void requireNoPartitionSummaries(TableVersion version) {
    String property = TableProperties.WRITE_PARTITION_SUMMARY_LIMIT;
    if (version.metadata().propertyAsInt(property, 0) > 0
        && version.table().specs().values().stream().anyMatch(PartitionSpec::isPartitioned)) {
      throw version.unusable(
          "has the property "
              + property
              + ", so its earlier metadata files may have erased partition values. Delete all"
              + " files *.metadata.json except the current file, remove the property, and restart"
              + " the task. "
              + confirmation(version));
    }
  }

  /** Plans on one version, because Iceberg can fail for snapshots that have expired meanwhile. */
  private static TableVersion expireBefore(TableVersion version, long sequenceNumber) {
    ExpireSnapshots expiry = version.table().expireSnapshots().expireOlderThan(0);
    for (Snapshot snapshot : version.table().snapshots()) {
      if (snapshot.sequenceNumber() < sequenceNumber) {
        expiry.expireSnapshotId(snapshot.snapshotId());
      }
    }
    expiry.commit();
    return version;
  }

  private static String confirmation(TableVersion version) {
    return ("If you have made sure by other means that no file has erased values, set the table"
            + " property %s=%d, and restart the task")
        .formatted(CONFIRMED, version.position().erasedCount());
  }

  /** Rewrites manifests with entries of removed files, which keep bounds and partition values. */
  private static TableVersion dropDeletedEntries(TableVersion version) throws IOException {
    Table table = version.table();
    Set<String> refs = new TreeSet<>(table.refs().keySet());
    refs.remove("main");
    if (!refs.isEmpty()) {
      throw version.unusable(
          "keeps erased documents in the tags or branches "
              + refs
              + ": remove them, and restart the writer");
    }
    RewriteManifests rewrite = table.rewriteManifests();
    for (ManifestFile manifest : table.currentSnapshot().allManifests(table.io())) {
      if (manifest.hasDeletedFiles()) {
        rewrite.deleteManifest(manifest);
        if (manifest.hasAddedFiles() || manifest.hasExistingFiles()) {
          rewrite.addManifest(copy(version, manifest));
        }
      }
    }
    version.commit(rewrite, version.position());
    return version;
  }

  private static ManifestFile copy(TableVersion version, ManifestFile manifest) throws IOException {
    Table table = version.table();
    PartitionSpec spec = Objects.requireNonNull(table.specs().get(manifest.partitionSpecId()));
    OutputFile file = table.io().newOutputFile(version.newManifestLocation());
    return manifest.content() == ManifestContent.DATA
        ? copy(
            manifest,
            ManifestFiles.read(manifest, table.io(), table.specs()),
            ManifestFiles.write(2, spec, file, null))
        : copy(
            manifest,
            ManifestFiles.readDeleteManifest(manifest, table.io(), table.specs()),
            ManifestFiles.writeDeleteManifest(2, spec, file, null));
  }

  private static <F extends ContentFile<F>> ManifestFile copy(
      ManifestFile manifest, ManifestReader<F> liveEntries, ManifestWriter<F> writer)
      throws IOException {
    try (liveEntries;
        writer) {
      for (F file : liveEntries) {
        writer.existing(
            file, manifest.snapshotId(), file.dataSequenceNumber(), file.fileSequenceNumber());
      }
    }
    return writer.toManifestFile();
  }
}
