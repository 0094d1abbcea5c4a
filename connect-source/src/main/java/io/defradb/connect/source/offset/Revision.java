package io.defradb.connect.source.offset;

/**
 * The node's marks of the changes of a collection that have no entries in the feed. If they differ
 * from those in an offset, the topic is out of date. They are only compared for equality.
 *
 * @param removals changes with each truncation and each drop
 * @param values changes when another active version shows other values
 */
public record Revision(String removals, String values) {
  /**
   * The revision of an inactive collection, of a node that does not report it, or of an offset from
   * another hub.
   */
  public static final Revision UNKNOWN = new Revision("", "");

  /** The revision of a topic that has changes which the node has lost. It equals no node's. */
  public static final Revision OUTDATED = new Revision("outdated", "outdated");

  public boolean isKnown() {
    return !equals(UNKNOWN);
  }

  /** Returns the revision of a partition that has documents of both partitions. */
  Revision merge(Revision other) {
    if (!isKnown() || !other.isKnown()) {
      return isKnown() ? this : other;
    }
    return equals(other) ? this : OUTDATED;
  }

  String toText() {
    return removals + "/" + values;
  }

  static Revision parse(String text) {
    int slash = text.indexOf('/');
    return slash < 0 ? UNKNOWN : new Revision(text.substring(0, slash), text.substring(slash + 1));
  }
}
