package io.defradb.libp2p.multistream;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * The responder's side of libp2p's multistream-select negotiation: accepts the first proposed
 * protocol that it supports and rejects the earlier ones.
 */
public final class Response extends Negotiation {
  /** Rejected proposals after which the negotiation fails. */
  public static final int PROPOSALS_MAX = 64;

  private final Predicate<String> isSupported;
  private int rejectedCount;

  public Response(Predicate<String> isSupported) {
    this.isSupported = isSupported;
  }

  @Override
  void handleHeader(Consumer<Bytes> out) {
    out.accept(Line.write(HEADER));
  }

  @Override
  void handleLine(String line, Consumer<Bytes> out) {
    if (isSupported.test(line)) {
      agreeOn(line);
      out.accept(Line.write(line));
    } else if (++rejectedCount > PROPOSALS_MAX) {
      throw new DefraException(ErrorCode.PROTOCOL_NOT_SPOKEN, "too many protocols proposed");
    } else {
      out.accept(Line.write(NOT_AVAILABLE));
    }
  }
}
