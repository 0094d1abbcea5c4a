package io.defradb.libp2p.protocol.mdns;

import io.defradb.multiformats.Bytes;
import java.util.List;

/**
 * A DNS resource record (PTR, TXT, SRV or address) in an mDNS message for libp2p peer discovery. It
 * omits class and TTL (RFC 1035 and 2782).
 */
sealed interface DnsRecord {
  int PTR = 12;
  int TXT = 16;
  int SRV = 33;
  int A = 1;
  int AAAA = 28;

  /** Returns the name that the record is about, without the final dot. */
  String name();

  /** Names an instance of a service. */
  record Pointer(String name, String target) implements DnsRecord {}

  /** Texts of at most 255 bytes each. */
  record Texts(String name, List<Bytes> texts) implements DnsRecord {
    public Texts {
      texts = List.copyOf(texts);
    }
  }

  /** The host and port of a service. */
  record Service(String name, String target, int port) implements DnsRecord {}

  /** An IP address of 4 or 16 bytes. */
  record Address(String name, Bytes ip) implements DnsRecord {}
}
