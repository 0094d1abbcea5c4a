package io.defradb.benchmarks.retention;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.stream.Stream;

/** Samples the size of a node's folder, by quarter of the written readings. Thread-safe. */
final class FolderSizes {
  private final Path folder;
  private final List<LongSummaryStatistics> quarters =
      Stream.generate(LongSummaryStatistics::new).limit(4).toList();

  FolderSizes(Path folder) {
    this.folder = folder;
  }

  /** Takes a sample; {@code progress} is between 0 and 1. */
  synchronized void sample(double progress) {
    quarters.get(Math.min(3, (int) (progress * 4))).accept(bytes(folder.toFile()));
  }

  /** Counts a file that the store deletes meanwhile as empty. */
  private static long bytes(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(FolderSizes::bytes).sum();
  }

  double currentMegabytes() {
    return bytes(folder.toFile()) / 1e6;
  }

  synchronized String summary() {
    return String.format(
        Locale.ROOT,
        "at most %.1f MB; mean/maximum by quarter %s; last quarter to third %.2f",
        quarters.stream().mapToLong(LongSummaryStatistics::getMax).max().orElseThrow() / 1e6,
        quarters.stream()
            .map(
                each ->
                    Math.round(each.getAverage() / 1e6)
                        + "/"
                        + Math.round(Math.max(0, each.getMax()) / 1e6))
            .toList(),
        quarters.get(3).getAverage() / quarters.get(2).getAverage());
  }
}
