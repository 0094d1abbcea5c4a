package io.defradb.db.local;

/**
 * Limits the number of the records of each letter of a kind.
 *
 * @param max the limit; 0 = there are records for each unit
 * @param unit what the limit applies to, such as a peer; empty = the node
 */
public record Bound(int max, String unit) {
  static final Bound ONE = atMost(1);

  static Bound atMost(int max) {
    return new Bound(max, "");
  }

  static Bound atMost(int max, String unit) {
    return new Bound(max, unit);
  }

  static Bound per(String unit) {
    return new Bound(0, unit);
  }
}
