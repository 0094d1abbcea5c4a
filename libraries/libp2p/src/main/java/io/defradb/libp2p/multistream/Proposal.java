package io.defradb.libp2p.multistream;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.util.List;
import java.util.function.Consumer;

/**
 * The initiator's side of libp2p's multistream-select negotiation: proposes protocols, in order of
 * preference, until the peer accepts one by echoing it. Send {@link #opening} first. With a single
 * protocol, data may follow at once and the response be read later ("lazy" opening).
 */
public final class Proposal extends Negotiation {
  private final List<String> protocols;
  private int proposedIndex;

  public Proposal(List<String> protocols) {
    if (protocols.isEmpty()) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "no protocol to propose");
    }
    this.protocols = List.copyOf(protocols);
  }

  /** Returns the header and the first proposal. */
  public Bytes opening() {
    return Line.write(HEADER, protocols.getFirst());
  }

  @Override
  void handleHeader(Consumer<Bytes> out) {}

  @Override
  void handleLine(String line, Consumer<Bytes> out) {
    if (line.equals(protocols.get(proposedIndex))) {
      agreeOn(line);
    } else if (!line.equals(NOT_AVAILABLE)) {
      throw new DefraException(ErrorCode.PEER_FAULT, "unexpected line in a protocol negotiation");
    } else if (++proposedIndex < protocols.size()) {
      out.accept(Line.write(protocols.get(proposedIndex)));
    } else {
      throw new DefraException(
          ErrorCode.PROTOCOL_NOT_SPOKEN, "protocols not supported", "Protocols", protocols);
    }
  }
}
