package io.defradb.libp2p.protocol.mdns;

import io.defradb.multiformats.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Encodes multicast DNS (mDNS) packets for the discovery of libp2p peers in the local network. See
 * RFC 1035, section 4, and RFC 6762, section 18.
 */
final class DnsWriter {
  static final int RESPONSE_FLAG = 0x8000;
  private static final int AUTHORITATIVE_FLAG = 0x0400;
  static final int INTERNET = 1;

  /** Marks a record that only one host sends, so that it replaces cached ones. */
  private static final int UNIQUE_FLAG = 0x8000;

  static final int TTL_SECONDS = 120;

  private final ByteArrayOutputStream out = new ByteArrayOutputStream();

  private DnsWriter() {}

  static Bytes encode(DnsMessage message) {
    var writer = new DnsWriter();
    writer.number(0); // ID
    writer.number(message.isResponse() ? RESPONSE_FLAG | AUTHORITATIVE_FLAG : 0);
    writer.number(message.questions().size());
    writer.number(message.answers().size());
    writer.number(0); // authority records
    writer.number(message.additional().size());
    for (String question : message.questions()) {
      writer.name(question);
      writer.number(DnsRecord.PTR);
      writer.number(INTERNET);
    }
    writer.records(message.answers());
    writer.records(message.additional());
    return Bytes.wrap(writer.out.toByteArray());
  }

  private void number(int value) {
    out.write(value >> 8);
    out.write(value);
  }

  private void name(String name) {
    for (String label : name.split("\\.")) {
      text(label.getBytes(StandardCharsets.UTF_8));
    }
    out.write(0);
  }

  private void text(byte[] text) {
    out.write(text.length);
    out.writeBytes(text);
  }

  private void records(List<DnsRecord> records) {
    for (DnsRecord entry : records) {
      name(entry.name());
      var data = new DnsWriter();
      if (entry instanceof DnsRecord.Pointer pointer) {
        data.name(pointer.target());
        head(DnsRecord.PTR, INTERNET);
      } else if (entry instanceof DnsRecord.Texts texts) {
        texts.texts().forEach(text -> data.text(text.unsafeArray()));
        head(DnsRecord.TXT, INTERNET | UNIQUE_FLAG);
      } else if (entry instanceof DnsRecord.Service service) {
        data.number(0); // priority
        data.number(0); // weight
        data.number(service.port());
        data.name(service.target());
        head(DnsRecord.SRV, INTERNET | UNIQUE_FLAG);
      } else if (entry instanceof DnsRecord.Address address) {
        data.out.writeBytes(address.ip().unsafeArray());
        head(address.ip().length() == 4 ? DnsRecord.A : DnsRecord.AAAA, INTERNET | UNIQUE_FLAG);
      }
      number(data.out.size());
      out.writeBytes(data.out.toByteArray());
    }
  }

  private void head(int type, int dnsClass) {
    number(type);
    number(dnsClass);
    number(0);
    number(TTL_SECONDS);
  }
}
