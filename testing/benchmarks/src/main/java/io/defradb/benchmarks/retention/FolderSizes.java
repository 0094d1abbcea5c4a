package io.defradb.benchmarks.retention;

import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.LongSummaryStatistics;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Samples the size of a node's folder, by quarter of the written readings. Thread-safe. */
final class FolderSizes {
  private final Path folder;

  /** The samples by the number of written readings. */
  private final NavigableMap<Integer, LongSummaryStatistics> samples = new TreeMap<>();

  FolderSizes(Path folder) {
    this.folder = folder;
  }

  synchronized void sample(int written) {
    samples
        .computeIfAbsent(written, _ -> new LongSummaryStatistics())
        .accept(bytes(folder.toFile()));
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
    List<LongSummaryStatistics> quarters =
        Stream.generate(LongSummaryStatistics::new).limit(4).toList();
    samples.forEach((written, sizes) ->
        quarters.get((int) (4L * written / (samples.lastKey() + 1))).combine(sizes));
    return String.format(
        Locale.ROOT,
        "at most %.1f MB; mean/maximum by quarter %s; last quarter to third %.2f",
        quarters.stream().mapToLong(LongSummaryStatistics::getMax).max().orElseThrow() / 1e6,
        quarters.stream()
            .map(each ->
                Math.round(each.getAverage() / 1e6)
                    + "/"
                    + Math.round(Math.max(0, each.getMax()) / 1e6))
            .toList(),
        quarters.get(3).getAverage() / quarters.get(2).getAverage());
  }
}
