package io.defradb.compare.row;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A row of a table, or a document of a node as the row that it should be.
 *
 * @param feed the feed of the row's event, or the node's feed
 * @param seq the version of the row's event, or the document's latest entry
 * @param commits the row's commit, or the document's latest commits
 * @param values a {@link ValueHash} for each compared column
 */
public record Row(
    Side side, String docId, String feed, long seq, List<String> commits, long[] values) {

  /** The place at which a row was read. */
  public enum Side {
    NODE,
    /** The node has only the marker of the evicted document. */
    MARKER,
    TABLE,
    /** The table had the row at the previous reading. */
    EARLIER
  }

  /** Longer text is not an ID. Cutting it keeps a damaged row small, and leaves it wrong. */
  private static final int ID_CHARS_MAX = 200;

  /** Creates a row of a table. Its IDs can be any text, because other programs can write them. */
  public static Row ofTable(String docId, String feed, long seq, String cid, long[] values) {
    return new Row(Side.TABLE, cut(docId), cut(feed), seq, List.of(cut(cid)), values);
  }

  public static Row ofMarker(String docId) {
    return new Row(Side.MARKER, docId, "", 0, List.of(), new long[0]);
  }

  /** Returns an ID of a table in the form that its row has. */
  public static String cut(String id) {
    return id.length() > ID_CHARS_MAX ? id.substring(0, ID_CHARS_MAX) : id;
  }

  public String cid() {
    return commits.getFirst();
  }

  public Row asEarlier() {
    return new Row(Side.EARLIER, docId, feed, seq, commits, values);
  }

  /** Returns whether two rows of a table come from the same event. */
  public boolean hasEventOf(Row other) {
    return seq == other.seq && feed.equals(other.feed) && commits.equals(other.commits);
  }

  public boolean hasOmittedValues() {
    return Arrays.stream(values).anyMatch(value -> value == ValueHash.OMITTED);
  }

  /** Returns an estimate of the heap that the row takes. */
  long heapBytes() {
    return 280 + 110L * commits.size() + 8L * values.length;
  }

  void write(DataOutput out) throws IOException {
    out.writeByte(side.ordinal());
    out.writeUTF(docId);
    out.writeUTF(feed);
    out.writeLong(seq);
    out.writeInt(commits.size());
    for (String commit : commits) {
      out.writeUTF(commit);
    }
    out.writeInt(values.length);
    for (long value : values) {
      out.writeLong(value);
    }
  }

  static Row read(DataInput in) throws IOException {
    Side side = Side.values()[in.readByte()];
    String docId = in.readUTF();
    String feed = in.readUTF();
    long seq = in.readLong();
    List<String> commits = new ArrayList<>(1);
    for (int left = in.readInt(); left > 0; left--) {
      commits.add(in.readUTF());
    }
    long[] values = new long[in.readInt()];
    for (int i = 0; i < values.length; i++) {
      values[i] = in.readLong();
    }
    return new Row(side, docId, feed, seq, commits, values);
  }
}
