package io.defradb.replication.gate.problem;

import io.defradb.db.account.Notice;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.Problem;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes problems for peers and for the store, as a CBOR array of arrays with six strings: cause,
 * collection, DocID, field, commit and detail.
 */
public final class ProblemCodec {
  private static final int PARTS = 6;
  private static final int TEXT_MAX = 500;

  private ProblemCodec() {}

  public static Bytes encode(List<Problem> problems) {
    var out = new CborWriter(256);
    write(out, problems);
    return Bytes.wrap(out.toBytes());
  }

  public static void write(CborWriter out, List<Problem> problems) {
    out.arrayHeader(problems.size());
    for (Problem problem : problems) {
      out.arrayHeader(PARTS).text(problem.cause().label()).text(problem.collection());
      out.text(problem.docId()).text(problem.field()).text(problem.commit()).text(problem.detail());
    }
  }

  /** Decodes problems. Throws INVALID_CBOR if they are malformed. */
  public static List<Problem> decode(Bytes encoded) {
    return read(new CborReader(encoded.unsafeArray(), 0, encoded.length()));
  }

  /** Reads problems and truncates long strings. Throws INVALID_CBOR if they are malformed. */
  public static List<Problem> read(CborReader in) {
    List<Problem> problems = new ArrayList<>();
    for (int i = in.arrayHeader(); i > 0; i--) {
      if (in.arrayHeader() != PARTS) {
        throw new DefraException(ErrorCode.INVALID_CBOR, "invalid message: malformed problem");
      }
      problems.add(new Problem(cause(in.text()), text(in), text(in), text(in), text(in), text(in)));
    }
    return problems;
  }

  /** Returns the cause with a label. One that a later version has added is a failed push. */
  private static Notice cause(String label) {
    return Notice.ofPeers()
        .filter(cause -> cause.label().equals(label))
        .findFirst()
        .orElse(Notice.PUSH_FAILED);
  }

  private static String text(CborReader in) {
    return truncated(in.text());
  }

  /** Limits the length of a string that comes from a peer. */
  static String truncated(String text) {
    return text.length() <= TEXT_MAX
        ? text
        : text.substring(0, text.offsetByCodePoints(TEXT_MAX, -1));
  }
}
