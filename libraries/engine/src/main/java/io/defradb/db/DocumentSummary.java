package io.defradb.db;

import io.defradb.db.log.ByteSink;
import io.defradb.db.log.ByteSource;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * A state of a document, in place of the commits that have led to it. The values of registers stay
 * in their signed commits, which the summary names. {@code docs/formats/retention.md} describes its
 * encoding.
 *
 * @param isCut whether the sender has cut the history, so that it cannot list what it has applied
 * @param heads of the document in this state
 * @param commits the first commit, the commits with the heads of fields, and the heads
 * @param recent commits that descend from the heads of the receiver, parents first
 * @param included the heights of those blocks of the request that the state is known to include
 */
public record DocumentSummary(
    boolean isCut,
    List<Cid> heads,
    Map<String, Field> fields,
    List<Cid> commits,
    List<Cid> recent,
    Map<Cid, Long> included) {

  /**
   * The state of one field.
   *
   * @param sum the {@link io.defradb.db.retention.summary.CounterSum} of an Int counter, encrypted
   *     like the delta of the first head; otherwise empty
   */
  public record Field(List<Cid> heads, Bytes sum) {}

  /** Returns the summary without its claims about the receiver's blocks. */
  public DocumentSummary withoutIncluded() {
    return new DocumentSummary(isCut, heads, fields, commits, recent, Map.of());
  }

  /** Encodes the summary. */
  public ByteSink write(ByteSink out) {
    out.bool(isCut).cids(heads).varint(fields.size());
    fields.forEach((name, field) -> out.text(name).cids(field.heads).prefixed(field.sum));
    out.cids(commits).cids(recent).varint(included.size());
    included.forEach((cid, height) -> out.cid(cid).varint(height));
    return out;
  }

  /** Decodes a summary. Throws CORRUPT. */
  public static DocumentSummary read(ByteSource in) {
    boolean isCut = in.bool();
    List<Cid> heads = in.cids();
    Map<String, Field> fields = new TreeMap<>();
    for (int i = in.count(); i > 0; i--) {
      fields.put(in.text(), new Field(in.cids(), in.prefixed()));
    }
    List<Cid> commits = in.cids();
    List<Cid> recent = in.cids();
    Map<Cid, Long> included = new TreeMap<>();
    for (int i = in.count(); i > 0; i--) {
      included.put(in.cid(), in.varint());
    }
    if (heads.isEmpty()
        || !Set.copyOf(commits).containsAll(heads)
        || fields.values().stream().anyMatch(field -> field.heads.isEmpty())) {
      throw ByteSource.corrupt(null);
    }
    return new DocumentSummary(isCut, heads, fields, commits, recent, included);
  }
}
