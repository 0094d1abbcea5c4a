package io.defradb.dag;

import io.defradb.crdt.Delta;
import io.defradb.document.DocId;
import io.defradb.ipld.CborWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes the bytes of a block for {@link BlockCodec}. Each thread reuses a buffer, and the encoded
 * DocID and version ID of its last block, which the next block usually shares.
 */
final class BlockWriter {
  private static final int BUFFER_BYTES = 2048;
  private static final ThreadLocal<BlockWriter> WRITER = ThreadLocal.withInitial(BlockWriter::new);

  // The keys of all blocks, encoded once; they make up a third of a field block.
  static final byte[] SIGNATURE = word("signature");
  static final byte[] ENCRYPTION = word("encryption");
  private static final byte[] DELTA = word("delta");
  private static final byte[] HEADS = word("heads");
  private static final byte[] LINKS = word("links");
  private static final byte[] LINK = word("link");
  private static final byte[] NAME = word("name");
  private static final byte[] LWW = word("lww");
  private static final byte[] DATA = word("data");
  private static final byte[] DOC_ID = word("docID");
  private static final byte[] PRIORITY = word("priority");
  private static final byte[] FIELD_NAME = word("fieldName");
  private static final byte[] COUNTER = word("counter");
  private static final byte[] NONCE = word("nonce");
  private static final byte[] COMPOSITE = word("composite");
  private static final byte[] STATUS = word("status");
  private static final byte[] COLLECTION = word("collection");
  private static final byte[] SCHEMA_VERSION_ID = word("schemaVersionID");

  private final CborWriter out = new CborWriter(BUFFER_BYTES);
  private @Nullable DocId docId;
  private byte[] docIdEntry = {};
  private @Nullable String versionId;
  private byte[] versionEntry = {};

  private static byte[] word(String word) {
    return new CborWriter(1 + word.length()).text(word).toBytes();
  }

  static byte[] encode(Block block) {
    BlockWriter writer = WRITER.get();
    try {
      writer.write(block);
      return writer.out.toBytes();
    } finally {
      if (writer.out.length() > BUFFER_BYTES) {
        WRITER.remove(); // a thread must not keep the memory of a large value
      }
    }
  }

  private void write(Block block) {
    int keys = 1;
    keys += block.heads().isEmpty() ? 0 : 1;
    keys += block.links().isEmpty() ? 0 : 1;
    keys += block.signature() == null ? 0 : 1;
    keys += block.encryption() == null ? 0 : 1;
    out.clear().mapHeader(keys).raw(DELTA);
    write(block.delta());
    if (!block.heads().isEmpty()) {
      out.raw(HEADS).arrayHeader(block.heads().size());
      block.heads().forEach(out::link);
    }
    List<DagLink> links = block.links();
    if (!links.isEmpty()) {
      out.raw(LINKS).arrayHeader(links.size());
      for (DagLink link : links) {
        out.mapHeader(2).raw(LINK).link(link.cid()).raw(NAME).text(link.name());
      }
    }
    if (block.signature() != null) {
      out.raw(SIGNATURE).link(block.signature());
    }
    if (block.encryption() != null) {
      out.raw(ENCRYPTION).link(block.encryption());
    }
  }

  private void write(Delta delta) {
    out.mapHeader(1);
    if (delta instanceof Delta.Lww lww) {
      out.raw(LWW).mapHeader(5).raw(DATA).bytes(lww.data());
      write(lww.docId());
      out.raw(PRIORITY).unsigned(lww.priority()).raw(FIELD_NAME).text(lww.fieldName());
    } else if (delta instanceof Delta.Counter counter) {
      out.raw(COUNTER).mapHeader(6).raw(DATA).bytes(counter.data());
      write(counter.docId());
      out.raw(NONCE).integer(counter.nonce());
      out.raw(PRIORITY).unsigned(counter.priority()).raw(FIELD_NAME).text(counter.fieldName());
    } else if (delta instanceof Delta.Composite composite) {
      out.raw(COMPOSITE).mapHeader(4);
      write(composite.docId());
      out.raw(STATUS).unsigned(composite.status()).raw(PRIORITY).unsigned(composite.priority());
    } else {
      out.raw(COLLECTION).mapHeader(2).raw(PRIORITY).unsigned(delta.priority());
    }
    String version = delta.schemaVersionId();
    if (!version.equals(versionId)) {
      versionEntry = new CborWriter(96).raw(SCHEMA_VERSION_ID).text(version).toBytes();
      versionId = version;
    }
    out.raw(versionEntry);
  }

  private void write(DocId document) {
    if (docId == null || !document.text().equals(docId.text())) {
      docIdEntry = new CborWriter(64).raw(DOC_ID).bytesOf(document.text()).toBytes();
      docId = document;
    }
    out.raw(docIdEntry);
  }
}
