package io.defradb.libp2p.address;

import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Multibase;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/**
 * The types of the values in a libp2p multiaddr, such as IP address or port, each with its size,
 * validation and conversion between text and bytes.
 */
enum AddressValue {
  NONE(0) {
    @Override
    String toText(Bytes bytes) {
      return "";
    }

    @Override
    Bytes toBytes(String text) {
      return Bytes.EMPTY;
    }
  },

  PORT(2) {
    @Override
    String toText(Bytes bytes) {
      return Integer.toString(bytes.unsignedAt(0) << 8 | bytes.unsignedAt(1));
    }

    @Override
    Bytes toBytes(String text) {
      if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) > 0xffff) {
        throw new MalformedAddressException("failed to parse port");
      }
      int port = Integer.parseInt(text);
      return Bytes.wrap(new byte[] {(byte) (port >> 8), (byte) port});
    }
  },

  IP4(4) {
    @Override
    String toText(Bytes bytes) {
      return IpText.v4(bytes);
    }

    @Override
    Bytes toBytes(String text) {
      return IpText.parseV4(text);
    }
  },

  IP6(16) {
    @Override
    String toText(Bytes bytes) {
      return IpText.v6(bytes);
    }

    @Override
    Bytes toBytes(String text) {
      return IpText.parseV6(text);
    }
  },

  /** UTF-8 text without a slash. */
  TEXT(AddressValue.LENGTH_PREFIXED) {
    @Override
    String toText(Bytes bytes) {
      return utf8(bytes);
    }

    @Override
    Bytes toBytes(String text) {
      return Bytes.utf8(text);
    }

    @Override
    void check(Bytes bytes) {
      if (bytes.isEmpty() || utf8(bytes).indexOf('/') >= 0) {
        throw new MalformedAddressException("invalid value");
      }
    }
  },

  /** Text whose slashes and other special characters are percent-encoded in the text form. */
  ESCAPED(AddressValue.LENGTH_PREFIXED) {
    @Override
    String toText(Bytes bytes) {
      return URLEncoder.encode(utf8(bytes), StandardCharsets.UTF_8);
    }

    @Override
    Bytes toBytes(String text) {
      try {
        return Bytes.utf8(URLDecoder.decode(text, StandardCharsets.UTF_8));
      } catch (IllegalArgumentException malformed) {
        throw new MalformedAddressException("invalid escape");
      }
    }

    @Override
    void check(Bytes bytes) {
      if (utf8(bytes).isEmpty()) {
        throw new MalformedAddressException("invalid value");
      }
    }
  },

  /** A path, which takes the whole remaining text. */
  PATH(AddressValue.LENGTH_PREFIXED) {
    @Override
    String toText(Bytes bytes) {
      return utf8(bytes);
    }

    @Override
    Bytes toBytes(String text) {
      return Bytes.utf8(text);
    }

    @Override
    void check(Bytes bytes) {
      if (bytes.isEmpty()) {
        throw new MalformedAddressException("invalid value");
      }
    }
  },

  /** The multihash of a peer, in base58. A CID of codec libp2p-key is parsed, too. */
  PEER(AddressValue.LENGTH_PREFIXED) {
    @Override
    String toText(Bytes bytes) {
      return Multihash.toBase58(bytes);
    }

    @Override
    Bytes toBytes(String text) {
      return Multihash.parsePeer(text);
    }

    @Override
    void check(Bytes bytes) {
      Multihash.check(bytes);
    }
  },

  /** The multihash of a certificate, in any multibase. */
  CERTHASH(AddressValue.LENGTH_PREFIXED) {
    @Override
    String toText(Bytes bytes) {
      return Multibase.BASE64_URL.encode(bytes.unsafeArray());
    }

    @Override
    Bytes toBytes(String text) {
      try {
        return Bytes.wrap(Multibase.decode(text));
      } catch (DefraException e) {
        throw new MalformedAddressException("invalid multibase");
      }
    }

    @Override
    void check(Bytes bytes) {
      Multihash.check(bytes);
    }
  };

  /** Marks a value type of variable size; the encoded value follows its length. */
  static final int LENGTH_PREFIXED = -1;

  private final int sizeBytes;

  AddressValue(int sizeBytes) {
    this.sizeBytes = sizeBytes;
  }

  /** Returns the size of every value in bytes, or {@link #LENGTH_PREFIXED}. */
  int sizeBytes() {
    return sizeBytes;
  }

  /** Returns the text form of bytes that passed {@link #check}. */
  abstract String toText(Bytes bytes);

  /**
   * Parses the text form. Throws {@link MalformedAddressException}. The result must still pass
   * {@link #check}.
   */
  abstract Bytes toBytes(String text);

  /** Throws {@link MalformedAddressException} if the bytes are not a valid value. */
  void check(Bytes bytes) {
    if (bytes.length() != sizeBytes) {
      throw new MalformedAddressException("invalid value size");
    }
  }

  private static String utf8(Bytes bytes) {
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(bytes.unsafeArray()))
          .toString();
    } catch (CharacterCodingException e) {
      throw new MalformedAddressException("invalid UTF-8");
    }
  }
}
