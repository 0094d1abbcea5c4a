package io.defradb.cli.client;

import io.defradb.db.account.Notice;
import java.util.List;
import java.util.stream.Stream;

/** Names the entries of the manual for the states and causes that a command has printed. */
final class ManualLinks {
  private static final int LINKS_MAX = 20;

  private ManualLinks() {}

  /** Returns a line for each label. Members report labels, so a malformed label is left out. */
  static List<String> lines(Stream<String> labels) {
    return labels
        .filter(label -> label.matches("[a-z_]{1,40}"))
        .distinct()
        .limit(LINKS_MAX)
        .map(label -> "See " + Notice.manual(label))
        .toList();
  }
}
