package io.defradb.replication.protocol.fieldkey;

import io.defradb.dag.BlockCodec;
import io.defradb.dag.EncryptionBlock;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.ipld.CborReader;
import io.defradb.ipld.CborWriter;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Encodes the messages of the exchange in CBOR. The connection between the two peers encrypts them.
 *
 * <pre>
 * request:  [collection ID, [CID of a key, …]]
 * response: [[encryption block, provenance], …]
 * notice:   [collection ID, [DocID, …]]
 * </pre>
 */
final class KeyMessages {
  static final int ITEMS_MAX = 512;

  private KeyMessages() {}

  /** A request or a notice. */
  record Listing(String collectionId, List<Bytes> items) {
    Bytes encode() {
      var out = new CborWriter(256).arrayHeader(2).text(collectionId).arrayHeader(items.size());
      items.forEach(out::bytes);
      return Bytes.wrap(out.toBytes());
    }

    static Listing decode(Bytes message) {
      var in = new CborReader(message.unsafeArray(), 0, message.length());
      in.arrayHeader();
      return new Listing(in.text(), list(in, CborReader::bytes));
    }
  }

  /** A key, with the owner of its document on the sending node. */
  record SentKey(EncryptionBlock block, String provenance) {
    Cid cid() {
      return BlockCodec.cid(block.encode());
    }
  }

  static Bytes encode(List<SentKey> keys) {
    var out = new CborWriter(256).arrayHeader(keys.size());
    keys.forEach(key -> out.arrayHeader(2).bytes(key.block.encode()).text(key.provenance));
    return Bytes.wrap(out.toBytes());
  }

  static List<SentKey> decode(Bytes response) {
    return list(
        new CborReader(response.unsafeArray(), 0, response.length()),
        in -> {
          in.arrayHeader();
          return new SentKey(EncryptionBlock.decode(in.bytes().toArray()), in.text());
        });
  }

  private static <T> List<T> list(CborReader in, Function<CborReader, T> item) {
    int count = in.arrayHeader();
    if (count > ITEMS_MAX) {
      throw new DefraException(ErrorCode.TOO_LARGE, "too many keys of fields", "Max", ITEMS_MAX);
    }
    List<T> items = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      items.add(item.apply(in));
    }
    return items;
  }
}
