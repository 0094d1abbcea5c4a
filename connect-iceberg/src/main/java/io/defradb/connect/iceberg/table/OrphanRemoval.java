package io.defradb.connect.iceberg.table;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.iceberg.ContentFile;
import org.apache.iceberg.ManifestContent;
import org.apache.iceberg.ManifestFile;
import org.apache.iceberg.ManifestFiles;
import org.apache.iceberg.ManifestReader;
import org.apache.iceberg.Snapshot;
import org.apache.iceberg.Table;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.TableProperties;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.SupportsPrefixOperations;
import org.apache.iceberg.util.PropertyUtil;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes the files that no snapshot uses, such as those of killed writers and of conflicts. It
 * relies on no clock. It lists the files, begins a new epoch, in which no writer commits a listed
 * file, and deletes those that are still unused. Other programs do not know epochs, so only files
 * with our mark in their names are deleted.
 */
final class OrphanRemoval {
  private static final Logger LOG = LoggerFactory.getLogger(OrphanRemoval.class);
  private static final Pattern ICEBERG_FILE =
      Pattern.compile("/(data|metadata)/[^/.][^/]*\\.(parquet|avro)$");

  private final Commits commits;
  private final boolean ownsFolder;

  OrphanRemoval(Commits commits, boolean ownsFolder) {
    this.commits = commits;
    this.ownsFolder = ownsFolder;
  }

  /**
   * Deletes our unused files, and returns the other unused files. Nothing is deleted in a former
   * folder, because the table may be a copy whose original still uses that folder.
   */
  ForeignFiles run() throws IOException {
    TableVersion before = commits.latest();
    List<String> listed = list(before, TableFolders.current(before.metadata()));
    TableVersion version = commits.latest();
    Set<String> used = usedNames(version);
    List<String> own = new ArrayList<>();
    List<String> foreign = new ArrayList<>();
    for (String location : listed) {
      if (!used.contains(name(location))) {
        (isOwn(version, location) ? own : foreign).add(location);
      }
    }
    if (!own.isEmpty()) {
      commits.update(Position::inNextEpoch);
      Set<String> usedNow = usedNames(commits.latest());
      own.removeIf(location -> usedNow.contains(name(location)));
      own.forEach(version.table().io()::deleteFile);
      LOG.info("Deleted {} unused files of the table {}", own.size(), version.table().name());
    }
    if (HistoryPurge.isDue(version)) {
      listFormerFolders(version).stream()
          .filter(location -> !used.contains(name(location)))
          .forEach(foreign::add);
    }
    return new ForeignFiles(version, used, foreign);
  }

  private List<String> listFormerFolders(TableVersion version) throws ListingException {
    List<String> locations = new ArrayList<>();
    for (String folder : TableFolders.former(version.metadata())) {
      try {
        locations.addAll(list(version, Set.of(folder)));
      } catch (ListingException e) {
        if (Stream.<Throwable>iterate(e, Objects::nonNull, Throwable::getCause)
            .noneMatch(
                it -> it instanceof FileNotFoundException || it instanceof NoSuchFileException)) {
          throw new ListingException(
              "if the former folder %s is gone, remove the table property %s"
                  .formatted(folder, TableFolders.PROPERTY),
              e);
        }
      }
    }
    return locations;
  }

  /** Returns the locations of the files in folders, without empty files of other programs. */
  private List<String> list(TableVersion version, Set<String> folders) throws ListingException {
    Table table = version.table();
    if (!(table.io() instanceof SupportsPrefixOperations storage)) {
      throw new ListingException("set iceberg.catalog.io-impl to a FileIO that can", null);
    }
    Set<String> locations = new HashSet<>();
    try {
      for (String folder : folders) {
        for (FileInfo file : storage.listPrefix(folder)) {
          if (file.size() > 0 || isOwn(version, file.location())) {
            locations.add(file.location());
          }
        }
      }
    } catch (RuntimeException e) {
      throw new ListingException(String.valueOf(e.getMessage()), e);
    }
    return List.copyOf(locations);
  }

  private boolean isOwn(TableVersion version, String location) {
    Table table = version.table();
    if (isMetadata(location)) {
      return PropertyUtil.propertyAsBoolean(
              table.properties(), TableProperties.METADATA_DELETE_AFTER_COMMIT_ENABLED, false)
          && describes(table, location);
    }
    return version.isOwnFile(name(location))
        || (ownsFolder && ICEBERG_FILE.matcher(location).find());
  }

  private static Set<String> usedNames(TableVersion version) throws IOException {
    Table table = version.table();
    Set<String> names = new HashSet<>();
    names.add(name(version.metadata().metadataFileLocation()));
    version.metadata().previousFiles().forEach(file -> names.add(name(file.file())));
    table.statisticsFiles().forEach(file -> names.add(name(file.path())));
    table.partitionStatisticsFiles().forEach(file -> names.add(name(file.path())));
    for (Snapshot snapshot : table.snapshots()) {
      names.add(name(snapshot.manifestListLocation()));
      Position position = Position.of(table, snapshot);
      if (position != null) {
        position.files().forEach(location -> names.add(name(location)));
      }
      for (ManifestFile manifest : snapshot.allManifests(table.io())) {
        if (names.add(name(manifest.path()))) {
          try (ManifestReader<?> files =
              manifest.content() == ManifestContent.DATA
                  ? ManifestFiles.read(manifest, table.io(), table.specs())
                  : ManifestFiles.readDeleteManifest(manifest, table.io(), table.specs())) {
            for (ContentFile<?> file : files) {
              names.add(name(file.location()));
            }
          }
        }
      }
    }
    return names;
  }

  private static boolean isMetadata(String location) {
    return location.endsWith(".metadata.json");
  }

  /** Returns whether a metadata file belongs to the table. A renamed table can share its folder. */
  private static boolean describes(Table table, String location) {
    try {
      return table.uuid().toString().equals(TableMetadataParser.read(table.io(), location).uuid());
    } catch (RuntimeException e) {
      LOG.debug("The metadata file {} cannot be read, and stays", location, e);
      return false;
    }
  }

  static String name(String location) {
    return location.substring(location.lastIndexOf('/') + 1);
  }
}
