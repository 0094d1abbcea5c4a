package io.defradb.connect.iceberg;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.iceberg.io.FileInfo;
import org.apache.iceberg.io.InputFile;
import org.apache.iceberg.io.OutputFile;
import org.apache.iceberg.io.SupportsPrefixOperations;

/** Local files for Iceberg, whose writes and deletes a test can interrupt. */
public final class TestFiles implements SupportsPrefixOperations {
  /** Runs before a file is created or deleted. */
  static volatile Consumer<String> beforeChange = location -> {};

  static volatile boolean rejectsListing;

  static final AtomicLong READS = new AtomicLong();

  @Override
  public InputFile newInputFile(String location) {
    READS.incrementAndGet();
    return org.apache.iceberg.Files.localInput(location);
  }

  @Override
  public OutputFile newOutputFile(String location) {
    beforeChange.accept(location);
    return org.apache.iceberg.Files.localOutput(location);
  }

  @Override
  public void deleteFile(String location) {
    beforeChange.accept(location);
    try {
      Files.deleteIfExists(Path.of(location));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Iterable<FileInfo> listPrefix(String prefix) {
    if (rejectsListing) {
      throw new IllegalStateException("405 Method Not Allowed");
    }
    return in(Path.of(prefix)).stream()
        .map(file -> new FileInfo(file.toString(), file.toFile().length(), 0))
        .toList();
  }

  @Override
  public void deletePrefix(String prefix) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Map<String, String> properties() {
    return Map.of();
  }

  static List<Path> in(Path folder) {
    try (Stream<Path> files = Files.walk(folder)) {
      return files.filter(Files::isRegularFile).toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
