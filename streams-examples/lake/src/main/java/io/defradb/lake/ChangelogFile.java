package io.defradb.lake;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a Parquet file in the data lake, which encodes the range of Kafka offsets that the
 * file covers. The files themselves thus store the position at which to resume, and no second place
 * can disagree.
 */
record ChangelogFile(long first, long last) {
  private static final Pattern NAME = Pattern.compile("(\\d{20})-(\\d{20})\\.parquet");

  String name() {
    return String.format("%020d-%020d.parquet", first, last);
  }

  /** Parses a name. Returns null if it does not belong to a changelog file. */
  static @Nullable ChangelogFile parse(String name) {
    Matcher matcher = NAME.matcher(name);
    return matcher.matches()
        ? new ChangelogFile(Long.parseLong(matcher.group(1)), Long.parseLong(matcher.group(2)))
        : null;
  }
}
