package io.defradb.replication.gate.reader;

import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Requests a {@link SentPage}. It is encoded as a CBOR array of positions, whose length names the
 * selection: {@code []}, {@code [after, end?]}, {@code [after, end, newest]} or {@code [after, end,
 * '', '']}.
 *
 * @param after the position after which the page begins; empty for the beginning of the log
 * @param end the position at which the pages end, if the log has it; may be empty
 * @param newest the newest position that the caller has in any log; may be empty. The caller has
 *     lost nothing older, so only later commits are listed for their signature
 */
public record SentRequest(Selection selection, Bytes after, Bytes end, Bytes newest) {
  /** Requests the empty page at the end of the log. */
  public static final SentRequest END =
      new SentRequest(Selection.NONE, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY);

  /** Names the commits that a page lists. */
  public enum Selection {
    NONE(0),

    /** Selects the commits that the caller has sent or inherits. */
    SENT(2),

    /** Also selects the commits that the caller has signed. */
    SENT_OR_SIGNED(3),

    /** Selects only the commits of the devices that the caller replaces. */
    INHERITED(4);

    private final int length;

    Selection(int length) {
      this.length = length;
    }
  }

  public Bytes encode() {
    var out = new CborWriter(64).arrayHeader(selection.length);
    List.of(after, end, newest, Bytes.EMPTY).subList(0, selection.length).forEach(out::bytes);
    return Bytes.wrap(out.toBytes());
  }

  /** Decodes a request. Throws INVALID_CBOR. */
  public static SentRequest decode(Bytes message) {
    var in = new CborReader(message.unsafeArray(), 0, message.length());
    int length = in.arrayHeader();
    Selection selection =
        switch (length) {
          case 0 -> Selection.NONE;
          case 1, 2 -> Selection.SENT;
          case 3 -> Selection.SENT_OR_SIGNED;
          default -> Selection.INHERITED;
        };
    List<Bytes> positions =
        IntStream.range(0, 3).mapToObj(i -> i < length ? in.bytes() : Bytes.EMPTY).toList();
    return new SentRequest(selection, positions.get(0), positions.get(1), positions.get(2));
  }
}
