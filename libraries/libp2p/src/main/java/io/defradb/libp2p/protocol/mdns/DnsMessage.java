package io.defradb.libp2p.protocol.mdns;

import io.defradb.multiformats.Bytes;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DefaultDnsPtrRecord;
import io.netty.handler.codec.dns.DefaultDnsQuestion;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DefaultDnsRecordEncoder;
import io.netty.handler.codec.dns.DnsPtrRecord;
import io.netty.handler.codec.dns.DnsQuestion;
import io.netty.handler.codec.dns.DnsRawRecord;
import io.netty.handler.codec.dns.DnsRecord;
import io.netty.handler.codec.dns.DnsRecordDecoder;
import io.netty.handler.codec.dns.DnsRecordType;
import io.netty.util.ReferenceCountUtil;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The parts of a multicast DNS message (RFC 6762) that concern libp2p peers. Netty both encodes and
 * decodes the records. Its codec for whole messages is not used, because it needs a channel, and
 * cannot receive both queries and responses.
 *
 * @param asksForPeers whether a question is about the service
 * @param instances the random names of the peers in the message; in a query, the sender knows them
 * @param texts the strings in the {@code TXT} records of instances
 */
record DnsMessage(
    boolean isResponse, boolean asksForPeers, List<String> instances, List<String> texts) {
  private static final String SERVICE = "_p2p._udp.local.";
  private static final String INSTANCE_SUFFIX = "." + SERVICE;
  private static final int RESPONSE_FLAG = 0x8000;
  private static final int AUTHORITATIVE_FLAG = 0x0400;

  /** The class of a record that only one host sends, so that it replaces cached ones. */
  private static final int UNIQUE_CLASS = 0x8000 | DnsRecord.CLASS_IN;

  private static final int TTL_SECONDS = 120;
  private static final int RECORDS_MAX = 512;

  /** Returns the query for all peers. */
  static Bytes query() {
    return new Encoder(0, 1, 0, 0).add(new DefaultDnsQuestion(SERVICE, DnsRecordType.PTR)).bytes();
  }

  /**
   * Returns the response that announces a peer. The specification needs only the texts, but
   * go-libp2p ignores peers without a host and an IP address.
   *
   * @param texts at most 255 bytes each
   * @param ip 4 or 16 bytes
   */
  static Bytes response(String name, List<Bytes> texts, Bytes ip, int port) {
    String instance = name + INSTANCE_SUFFIX;
    String host = name + ".local.";
    ByteBuf strings = Unpooled.buffer();
    texts.forEach(text -> strings.writeByte(text.length()).writeBytes(text.unsafeArray()));
    var encoder = new Encoder(RESPONSE_FLAG | AUTHORITATIVE_FLAG, 0, 1, 3);
    return encoder
        .add(new DefaultDnsPtrRecord(SERVICE, DnsRecord.CLASS_IN, TTL_SECONDS, instance))
        .add(unique(instance, DnsRecordType.TXT, strings))
        .add(unique(instance, DnsRecordType.SRV, encoder.service(host, port)))
        .add(
            unique(
                host,
                ip.length() == 4 ? DnsRecordType.A : DnsRecordType.AAAA,
                Unpooled.wrappedBuffer(ip.unsafeArray())))
        .bytes();
  }

  private static DnsRecord unique(String name, DnsRecordType type, ByteBuf content) {
    return new DefaultDnsRawRecord(name, type, UNIQUE_CLASS, TTL_SECONDS, content);
  }

  /**
   * Returns the message in a datagram, or empty if it is malformed. Expired records are skipped,
   * and in a query also those that the sender will soon need again (RFC 6762, section 7.1).
   */
  static Optional<DnsMessage> decode(Bytes datagram) {
    try {
      ByteBuf in = Unpooled.wrappedBuffer(datagram.unsafeArray());
      boolean isResponse = (in.readInt() & RESPONSE_FLAG) != 0; // the ID has no meaning
      int questions = in.readUnsignedShort();
      int records = in.readUnsignedShort() + in.readUnsignedShort() + in.readUnsignedShort();
      if (questions + records > RECORDS_MAX) {
        return Optional.empty();
      }
      boolean asksForPeers = false;
      for (int i = 0; i < questions; i++) {
        DnsQuestion question = DnsRecordDecoder.DEFAULT.decodeQuestion(in);
        asksForPeers |=
            question.type().equals(DnsRecordType.PTR) && question.name().equals(SERVICE);
      }
      var message = new DnsMessage(isResponse, asksForPeers, new ArrayList<>(), new ArrayList<>());
      for (int i = 0; i < records; i++) {
        DnsRecord entry = DnsRecordDecoder.DEFAULT.decodeRecord(in);
        if (entry == null) { // the datagram is truncated
          return Optional.empty();
        }
        try {
          message.add(entry);
        } finally {
          ReferenceCountUtil.release(entry);
        }
      }
      return Optional.of(message);
    } catch (Exception malformed) {
      return Optional.empty();
    }
  }

  private void add(DnsRecord entry) {
    if (entry.timeToLive() < (isResponse ? 1 : TTL_SECONDS / 2)) {
      return;
    }
    if (entry instanceof DnsPtrRecord pointer && entry.name().equals(SERVICE)) {
      instances.add(pointer.hostname().replace(INSTANCE_SUFFIX, ""));
    } else if (entry instanceof DnsRawRecord raw
        && entry.type().equals(DnsRecordType.TXT)
        && entry.name().endsWith(INSTANCE_SUFFIX)) {
      for (ByteBuf in = raw.content(); in.isReadable(); ) {
        texts.add(in.readSlice(in.readUnsignedByte()).toString(StandardCharsets.UTF_8));
      }
    }
  }

  /** Writes one message. */
  private static final class Encoder extends DefaultDnsRecordEncoder {
    private final ByteBuf out = Unpooled.buffer();

    Encoder(int flags, int questions, int answers, int additional) {
      out.writeShort(0).writeShort(flags); // after the ID
      out.writeShort(questions).writeShort(answers).writeShort(0).writeShort(additional);
    }

    Encoder add(DnsRecord entry) {
      try {
        encodeRecord(entry, out);
        return this;
      } catch (Exception e) {
        throw new IllegalArgumentException(entry.name(), e);
      }
    }

    /** Returns the content of an {@code SRV} record without a priority and a weight. */
    ByteBuf service(String host, int port) {
      try {
        ByteBuf content = Unpooled.buffer().writeInt(0).writeShort(port);
        encodeName(host, content);
        return content;
      } catch (Exception e) {
        throw new IllegalArgumentException(host, e);
      }
    }

    Bytes bytes() {
      return Bytes.wrap(ByteBufUtil.getBytes(out));
    }
  }
}
