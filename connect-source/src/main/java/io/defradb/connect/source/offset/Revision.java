package io.defradb.connect.source.offset;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * The node's marks of the changes of a collection that have no entries in the feed. If they differ
 * from those in an offset, the topic is out of date.
 *
 * @param removals changes with each truncation and each drop
 * @param values changes when another active version shows other values
 * @param fields the {@link #digests} of the fields of the active version; empty = unknown
 * @param isOfOtherHub whether the source has left the node of these marks
 */
public record Revision(String removals, String values, String fields, boolean isOfOtherHub) {
  /** The revision of an inactive collection, or of a node that does not report it. */
  public static final Revision UNKNOWN = new Revision("", "");

  /** The revision of a topic that has changes which the node has lost. It equals no node's. */
  public static final Revision OUTDATED = new Revision("outdated", "outdated");

  private static final String OTHER_HUB = "other";

  public Revision(String removals, String values) {
    this(removals, values, "", false);
  }

  /** Returns a short form of field names for an offset: their checksums, separated by dots. */
  public static String digests(Stream<String> names) {
    return names.map(Revision::digest).sorted().collect(Collectors.joining("."));
  }

  /** Returns whether {@link #digests} have a name, or are unknown. */
  public static boolean mayInclude(String digests, String name) {
    return digests.isEmpty() || List.of(digests.split("\\.")).contains(digest(name));
  }

  private static String digest(String name) {
    var checksum = new CRC32();
    checksum.update(name.getBytes(StandardCharsets.UTF_8));
    return Long.toString(checksum.getValue(), Character.MAX_RADIX);
  }

  private List<String> fieldDigests() {
    return fields.isEmpty() ? List.of() : List.of(fields.split("\\."));
  }

  /** Returns the revision at another hub, which does not share truncations, drops and switches. */
  Revision atOtherHub() {
    if (!isKnown()) {
      return this;
    }
    boolean hasOnlyCommits = removals.equals("0.0") && values.equals("0");
    return hasOnlyCommits ? new Revision(removals, values, fields, !fields.isEmpty()) : OUTDATED;
  }

  /**
   * Returns whether documents may have other values than they were sent with. A hub that lacked a
   * field has sent its documents without that field.
   */
  public boolean lacksValuesOf(Revision current) {
    return isKnown()
        && (!values.equals(current.values)
            || (isOfOtherHub && !fieldDigests().containsAll(current.fieldDigests())));
  }

  public boolean isKnown() {
    return !equals(UNKNOWN);
  }

  /** Returns the revision of a partition that has documents of both partitions. */
  Revision merge(Revision other) {
    if (!isKnown() || !other.isKnown()) {
      return isKnown() ? this : other;
    }
    return removals.equals(other.removals) && values.equals(other.values)
        ? new Revision(
            removals,
            values,
            fieldDigests().stream()
                .filter(other.fieldDigests()::contains)
                .collect(Collectors.joining(".")),
            isOfOtherHub || other.isOfOtherHub)
        : OUTDATED;
  }

  String toText() {
    return removals
        + "/"
        + values
        + (fields.isEmpty() ? "" : "/" + fields + (isOfOtherHub ? "/" + OTHER_HUB : ""));
  }

  static Revision parse(String text) {
    String[] parts = text.split("/", -1);
    if (parts.length < 3) {
      return parts.length < 2 ? UNKNOWN : new Revision(parts[0], parts[1]);
    }
    return new Revision(parts[0], parts[1], parts[2], parts.length > 3);
  }
}
