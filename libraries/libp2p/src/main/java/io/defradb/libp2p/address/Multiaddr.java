package io.defradb.libp2p.address;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Varint;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A libp2p multiaddr: a self-describing network address such as {@code
 * /ip4/10.0.0.1/tcp/9171/p2p/12D3…}, with its text and binary encodings. Its parts are ordered from
 * the network layer upwards. In binary each part is {@code uvarint(code) | value}, where a value of
 * variable size is prefixed with its length (multiaddr specification). It has between one and
 * {@value #PARTS_MAX} parts and at most {@value #BYTES_MAX} bytes.
 */
@PublicApi
public record Multiaddr(List<Part> parts) {
  public static final int PARTS_MAX = 16;
  public static final int BYTES_MAX = 2048;
  private static final int IP6_NETWORK_BYTES = 8;

  /**
   * One part of an address; {@code value} is empty for protocols without a value. Its methods are
   * written out, because Java would generate those of a record during each start.
   */
  public record Part(AddressProtocol protocol, Bytes value) {
    public Part {
      protocol.value().check(value);
    }

    @Override
    public boolean equals(Object other) {
      return other instanceof Part part && protocol == part.protocol && value.equals(part.value);
    }

    @Override
    public int hashCode() {
      return 31 * protocol.hashCode() + value.hashCode();
    }

    /** Returns the value in its text form. */
    public String valueText() {
      return protocol.value().toText(value);
    }
  }

  public Multiaddr {
    parts = List.copyOf(parts);
    if (parts.isEmpty() || parts.size() > PARTS_MAX) {
      throw new MalformedAddressException("invalid multiaddr: number of parts");
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Multiaddr address && parts.equals(address.parts);
  }

  @Override
  public int hashCode() {
    return parts.hashCode();
  }

  /** Parses the text form. Throws {@code INVALID_ARGUMENT} with the message of go-multiaddr. */
  public static Multiaddr parse(String text) {
    try {
      return new Multiaddr(partsOf(text));
    } catch (MalformedAddressException e) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "failed to parse multiaddr \"" + text + "\": " + e.getMessage());
    }
  }

  private static List<Part> partsOf(String text) {
    if (text.isEmpty()) {
      throw new MalformedAddressException("empty multiaddr");
    }
    if (text.length() > BYTES_MAX) {
      throw new MalformedAddressException("multiaddr too long");
    }
    if (text.charAt(0) != '/') {
      throw new MalformedAddressException("must begin with /");
    }
    String[] segments = text.replaceAll("/+\\z", "").split("/", -1);
    if (segments.length < 2) {
      throw new MalformedAddressException("empty multiaddr");
    }
    List<Part> parts = new ArrayList<>();
    for (int at = 1; at < segments.length; at++) {
      AddressProtocol protocol = AddressProtocol.byName(segments[at]);
      if (protocol == null) {
        throw new MalformedAddressException("unknown protocol " + segments[at]);
      }
      AddressValue valueType = protocol.value();
      if (valueType == AddressValue.NONE) {
        parts.add(new Part(protocol, Bytes.EMPTY));
        continue;
      }
      if (++at == segments.length) {
        throw new MalformedAddressException("unexpected end of multiaddr");
      }
      String value = segments[at];
      if (valueType == AddressValue.PATH) {
        value = "/" + String.join("/", List.of(segments).subList(at, segments.length));
        at = segments.length;
      }
      parts.add(new Part(protocol, valueType.toBytes(value)));
    }
    return parts;
  }

  /** Decodes the binary form. Throws {@code INVALID_ARGUMENT}, also for unknown protocols. */
  public static Multiaddr fromBytes(Bytes bytes) {
    byte[] array = bytes.unsafeArray();
    if (array.length > BYTES_MAX) {
      throw new MalformedAddressException("multiaddr too long");
    }
    List<Part> parts = new ArrayList<>();
    for (int at = 0; at < array.length; ) {
      long code = Varint.decode(array, at);
      at += Varint.length(code);
      AddressProtocol protocol = AddressProtocol.byCode(code);
      if (protocol == null) {
        throw new MalformedAddressException("no protocol with code " + code);
      }
      long size = protocol.value().sizeBytes();
      if (size == AddressValue.LENGTH_PREFIXED) {
        size = Varint.decode(array, at);
        at += Varint.length(size);
      }
      if (size > array.length - at) {
        throw new MalformedAddressException("truncated multiaddr");
      }
      parts.add(new Part(protocol, bytes.slice(at, at + (int) size)));
      at += (int) size;
    }
    return new Multiaddr(parts);
  }

  /**
   * Decodes the binary form like {@link #fromBytes}, but returns empty for invalid addresses and
   * for protocols unknown to this node, which peers may send.
   */
  public static Optional<Multiaddr> read(Bytes bytes) {
    try {
      return Optional.of(fromBytes(bytes));
    } catch (DefraException e) {
      return Optional.empty();
    }
  }

  /** Returns {@code /ip4/…/tcp/…} or {@code /ip6/…/tcp/…}. */
  public static Multiaddr tcp(byte[] ip, int port) {
    return new Multiaddr(List.of(ip(ip), port(AddressProtocol.TCP, port)));
  }

  /** Returns {@code /ip4/…/udp/…/quic-v1} or {@code /ip6/…/udp/…/quic-v1}. */
  public static Multiaddr quic(byte[] ip, int port) {
    return new Multiaddr(
        List.of(
            ip(ip),
            port(AddressProtocol.UDP, port),
            new Part(AddressProtocol.QUIC_V1, Bytes.EMPTY)));
  }

  private static Part ip(byte[] ip) {
    return new Part(ip.length == 4 ? AddressProtocol.IP4 : AddressProtocol.IP6, Bytes.copyOf(ip));
  }

  private static Part port(AddressProtocol protocol, int port) {
    return new Part(protocol, Bytes.wrap(new byte[] {(byte) (port >> 8), (byte) port}));
  }

  public Bytes toBytes() {
    var out = new ByteArrayOutputStream();
    for (Part part : parts) {
      out.writeBytes(Varint.encode(part.protocol().code()));
      if (part.protocol().value().sizeBytes() == AddressValue.LENGTH_PREFIXED) {
        out.writeBytes(Varint.encode(part.value().length()));
      }
      out.writeBytes(part.value().unsafeArray());
    }
    return Bytes.wrap(out.toByteArray());
  }

  /** Returns the first part of {@code protocol}. */
  public Optional<Part> part(AddressProtocol protocol) {
    return parts.stream().filter(part -> part.protocol() == protocol).findFirst();
  }

  public boolean has(AddressProtocol protocol) {
    return part(protocol).isPresent();
  }

  /** Returns whether the address leads through a relay. */
  public boolean isRelayed() {
    return has(AddressProtocol.P2P_CIRCUIT);
  }

  /** Returns the last part, which names the peer if the address includes one. */
  public Part last() {
    return parts.getLast();
  }

  /** Returns this address with a part appended. */
  public Multiaddr with(AddressProtocol protocol, Bytes value) {
    var longer = new ArrayList<>(parts);
    longer.add(new Part(protocol, value));
    return new Multiaddr(longer);
  }

  /** Returns this address with an IP address as its first part, instead of the present one. */
  public Multiaddr withIp(byte[] ip) {
    return replace(0, ip(ip));
  }

  /** Returns this address with another port. Its second part must be a TCP or UDP port. */
  public Multiaddr withPort(int port) {
    return replace(1, port(parts.get(1).protocol(), port));
  }

  private Multiaddr replace(int index, Part part) {
    var changed = new ArrayList<>(parts);
    changed.set(index, part);
    return new Multiaddr(changed);
  }

  /** Returns this address without its last part; empty if there is only one part. */
  public Optional<Multiaddr> withoutLast() {
    return parts.size() == 1
        ? Optional.empty()
        : Optional.of(new Multiaddr(parts.subList(0, parts.size() - 1)));
  }

  /**
   * Returns the network from which a connection comes, for limits: the IPv4 address, or the IPv6
   * /64 network, which is usually assigned to one household or machine.
   */
  public Bytes sourceNetwork() {
    Part host = parts.getFirst();
    return host.protocol() == AddressProtocol.IP6
        ? host.value().slice(0, IP6_NETWORK_BYTES)
        : host.value();
  }

  /** Returns from how far away the address can be reached. */
  public AddressReach reach() {
    return AddressReach.of(this);
  }

  /** Returns the canonical text form. */
  @Override
  public String toString() {
    var text = new StringBuilder();
    for (Part part : parts) {
      text.append('/').append(part.protocol().text());
      String value = part.valueText();
      if (part.protocol().value() == AddressValue.PATH) {
        text.append(value);
      } else if (!value.isEmpty()) {
        text.append('/').append(value);
      }
    }
    return text.toString();
  }
}
