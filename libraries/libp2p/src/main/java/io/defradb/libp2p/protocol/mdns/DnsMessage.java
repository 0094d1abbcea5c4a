package io.defradb.libp2p.protocol.mdns;

import java.util.List;

/**
 * A multicast DNS (mDNS) query or response, used to discover libp2p peers in the local network.
 *
 * @param questions names whose {@code PTR} records are requested
 * @param answers in a response, the records that were requested; in a query, those that the sender
 *     knows and needs no more
 * @param additional in a response, records about the answers
 */
record DnsMessage(
    boolean isResponse,
    List<String> questions,
    List<DnsRecord> answers,
    List<DnsRecord> additional) {
  DnsMessage {
    questions = List.copyOf(questions);
    answers = List.copyOf(answers);
    additional = List.copyOf(additional);
  }

  static DnsMessage query(String name) {
    return new DnsMessage(false, List.of(name), List.of(), List.of());
  }
}
