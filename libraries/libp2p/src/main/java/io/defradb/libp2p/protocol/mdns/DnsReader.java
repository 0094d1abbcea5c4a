package io.defradb.libp2p.protocol.mdns;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Decodes multicast DNS (mDNS) packets for the discovery of libp2p peers in the local network.
 * Records of other types and expired ones are skipped, and in a query also answers that the sender
 * will soon need again (RFC 6762, section 7.1). Every pointer in a compressed name must lead
 * backwards, so that decoding ends.
 */
final class DnsReader {
  private static final int RECORDS_MAX = 512;
  private static final int NAME_LENGTH_MAX = 255;
  private static final int POINTER = 0xc0;

  private final Bytes message;
  private int at;
  private long ttlSecondsMin;

  private DnsReader(Bytes message) {
    this.message = message;
  }

  /** Decodes a message. Throws {@code PEER_FAULT} if it is malformed. */
  static DnsMessage decode(Bytes message) {
    return new DnsReader(message).message();
  }

  private DnsMessage message() {
    at = 2; // the ID has no meaning
    boolean isResponse = (number() & DnsWriter.RESPONSE_FLAG) != 0;
    ttlSecondsMin = isResponse ? 1 : DnsWriter.TTL_SECONDS / 2;
    int questionCount = number();
    int answerCount = number();
    int authorityCount = number();
    int additionalCount = number();
    if (questionCount + answerCount + authorityCount + additionalCount > RECORDS_MAX) {
      throw malformed();
    }
    List<String> questions = new ArrayList<>();
    for (int i = 0; i < questionCount; i++) {
      String name = name();
      if (number() == DnsRecord.PTR) {
        questions.add(name);
      }
      number(); // class
    }
    List<DnsRecord> answers = records(answerCount);
    records(authorityCount);
    return new DnsMessage(isResponse, questions, answers, records(additionalCount));
  }

  private static DefraException malformed() {
    return new DefraException(ErrorCode.PEER_FAULT, "malformed DNS message");
  }

  private int octet() {
    if (at >= message.length()) {
      throw malformed();
    }
    return message.unsignedAt(at++);
  }

  private int number() {
    return octet() << 8 | octet();
  }

  private Bytes bytes(int length) {
    if (length > message.length() - at) {
      throw malformed();
    }
    at += length;
    return message.slice(at - length, at);
  }

  private String name() {
    var name = new StringBuilder();
    int end = -1; // where reading continues after the first pointer
    int start = at;
    for (int length = octet(); length != 0; length = octet()) {
      if (length >= POINTER) {
        int target = (length & ~POINTER) << 8 | octet();
        end = end < 0 ? at : end;
        if (target >= start) {
          throw malformed();
        }
        start = target;
        at = target;
      } else if (length < 64 && name.length() + length <= NAME_LENGTH_MAX) {
        name.append(name.isEmpty() ? "" : ".").append(bytes(length).toUtf8());
      } else {
        throw malformed();
      }
    }
    at = end < 0 ? at : end;
    return name.toString();
  }

  private List<DnsRecord> records(int count) {
    List<DnsRecord> records = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      String name = name();
      int type = number();
      number(); // class
      long ttlSeconds = (long) number() << 16 | number();
      int length = number();
      int end = at + length;
      if (end > message.length()) {
        throw malformed();
      }
      if (ttlSeconds >= ttlSecondsMin) {
        read(name, type, end, records);
      }
      at = end;
    }
    return records;
  }

  private void read(String name, int type, int end, List<DnsRecord> records) {
    switch (type) {
      case DnsRecord.PTR -> records.add(new DnsRecord.Pointer(name, name()));
      case DnsRecord.TXT -> {
        List<Bytes> texts = new ArrayList<>();
        while (at < end) {
          texts.add(bytes(octet()));
        }
        records.add(new DnsRecord.Texts(name, texts));
      }
      case DnsRecord.SRV -> {
        bytes(4); // priority and weight
        int port = number();
        records.add(new DnsRecord.Service(name, name(), port));
      }
      case DnsRecord.A, DnsRecord.AAAA -> records.add(new DnsRecord.Address(name, bytes(end - at)));
      default -> {}
    }
  }
}
