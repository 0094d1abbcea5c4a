package io.defradb.db.write;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.DagLink;
import io.defradb.document.DocId;
import io.defradb.document.ValueCbor;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.multiformats.Sha256;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * The commits by which several nodes add the increments of one record so that they count once.
 * Their bytes depend only on the key and the record, not on the document's history: they are
 * unsigned, and the increments follow a first commit that has only the key. The node's next commit
 * merges this branch and signs it.
 */
record SharedIncrement(Shared root, Shared increment) {
  /** The block of a field, and its value in CBOR. */
  record Field(Block block, BlockFactory.Made made, Bytes plain) {}

  /** A commit with the blocks of its fields. */
  record Shared(Block block, BlockFactory.Made made, List<Field> fields) {}

  /**
   * Creates the commits.
   *
   * @param key the values from which the DocID is derived
   * @param versionOf returns the version on which all nodes agree for some fields
   */
  static SharedIncrement of(
      BlockFactory blocks,
      DocId docId,
      Map<String, FieldInput.Written> key,
      Map<String, FieldInput.Written> increments,
      String recordId,
      Function<Set<String>, String> versionOf) {
    String keyVersion = versionOf.apply(key.keySet());
    Shared root =
        commit(
            blocks,
            new Delta.Composite(docId, 1, keyVersion, Delta.Composite.ACTIVE),
            List.of(),
            key,
            (name, data) -> new Delta.Lww(docId, name, 1, keyVersion, data));
    String version = versionOf.apply(increments.keySet());
    long nonce =
        ByteBuffer.wrap(Sha256.hash(recordId.getBytes(StandardCharsets.UTF_8))).getLong() >>> 2;
    Shared increment =
        commit(
            blocks,
            new Delta.Composite(docId, 2, version, Delta.Composite.ACTIVE),
            List.of(root.made().cid()),
            increments,
            (name, data) -> new Delta.Counter(docId, name, 1, nonce, version, data));
    return new SharedIncrement(root, increment);
  }

  private static Shared commit(
      BlockFactory blocks,
      Delta.Composite delta,
      List<Cid> parents,
      Map<String, FieldInput.Written> written,
      BiFunction<String, Bytes, Delta> deltas) {
    List<Field> fields = new ArrayList<>();
    List<DagLink> links = new ArrayList<>();
    written.forEach((name, field) -> {
      Bytes data = Bytes.wrap(ValueCbor.encode(field.kind(), field.value()));
      var block = new Block(deltas.apply(name, data), List.of(), List.of(), null, null);
      BlockFactory.Made made = blocks.make(block, false);
      fields.add(new Field(block, made, data));
      links.add(new DagLink(name, made.cid()));
    });
    links.sort(Comparator.comparing(DagLink::cid));
    var composite = new Block(delta, parents, links, null, null);
    return new Shared(composite, blocks.make(composite, false), fields);
  }
}
