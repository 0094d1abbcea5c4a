package io.defradb.db.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.dag.EncryptionBlock;
import io.defradb.db.audit.StoreAudit;
import io.defradb.db.write.WriteRandom;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commits that this project never creates: those of the reference, and forged ones. */
class ForeignCommitsTest {
  private static final String SDL =
      "type User { name: String age: Int at: DateTime tags: [String] meta: JSON"
          + " sum: Float @crdt(type: pncounter) }";

  private final Replica replica = new Replica(SDL, WriteRandom.of(new Random(1)), null);
  private final String version = replica.collectionId("User");
  private final Map<Cid, Bytes> blocks = new HashMap<>();

  private Cid put(Delta delta, List<Cid> heads, List<DagLink> links, @Nullable Cid encryption) {
    byte[] bytes = BlockCodec.encode(new Block(delta, heads, links, encryption, null));
    blocks.put(BlockCodec.cid(bytes), Bytes.wrap(bytes));
    return BlockCodec.cid(bytes);
  }

  /** Creates a commit whose links are sorted like the reference's. */
  private Cid commit(DocId docId, long height, List<Cid> heads, Map<String, Cid> fields) {
    List<DagLink> links = new ArrayList<>();
    fields.forEach((name, cid) -> links.add(new DagLink(name, cid)));
    links.sort(Comparator.comparing(DagLink::cid));
    var delta = new Delta.Composite(docId, height, version, Delta.Composite.ACTIVE);
    return put(delta, heads, links, null);
  }

  private JsonNode merged(Cid commit) {
    replica.merge("User", commit, blocks);
    return replica.state().get("User").iterator().next();
  }

  /**
   * From the twentieth field on the reference also links to heads of other fields, in a create to
   * those that it has written before.
   */
  @Test
  void givenAFieldThatFollowsAnother_whenMerged_thenEachHasItsOwnValueInWhateverOrder() {
    Set<String> orders = new HashSet<>();
    for (int i = 0; i < 16; i++) {
      var docId = new DocId("bae-00000000-0000-5000-8000-0000000000" + (10 + i));
      Cid sum =
          put(
              new Delta.Counter(docId, "sum", 1, 0, version, Bytes.hex("f93800")),
              List.of(),
              List.of(),
              null);
      Cid name =
          put(
              new Delta.Lww(docId, "name", 2, version, Bytes.hex("6161")),
              List.of(sum),
              List.of(),
              null);
      orders.add(sum.compareTo(name) < 0 ? "sum first" : "name first");
      Cid created = commit(docId, 1, List.of(), Map.of("sum", sum, "name", name));
      Cid later =
          put(
              new Delta.Lww(docId, "name", 3, version, Bytes.hex("6162")),
              List.of(sum, name),
              List.of(),
              null);
      Cid updated = commit(docId, 2, List.of(created), Map.of("name", later));
      replica.merge("User", updated, blocks);
    }
    assertThat(orders).hasSize(2);
    assertThat(replica.state().get("User"))
        .hasSize(16)
        .allSatisfy(document -> {
          assertThat(document.get("name").asText()).isEqualTo("b");
          assertThat(document.get("sum").asDouble()).isEqualTo(0.5);
        });
  }

  @ParameterizedTest
  @CsvSource({
    "name, ''",
    "name, ff",
    "name, 6178ff",
    "name, 01",
    "name, a0",
    "age, ''",
    "age, 6178",
    "age, 1bffffffffffffffff",
    "at, 6178",
    "at, 01",
    "tags, 6178",
    "tags, 81a0",
    "tags, 8161",
    "meta, d82a",
    "meta, 9b7fffffffffffffff",
    "sum, ff",
    "sum, 6178"
  })
  void givenBytesThatAreNoValueOfTheField_whenMerged_thenTheyCountAsNull(String field, String hex) {
    var docId = new DocId("bae-00000000-0000-5000-8000-000000000001");
    Delta delta =
        field.equals("sum")
            ? new Delta.Counter(docId, field, 1, 0, version, Bytes.hex(hex))
            : new Delta.Lww(docId, field, 1, version, Bytes.hex(hex));
    Cid written = put(delta, List.of(), List.of(), null);
    JsonNode document = merged(commit(docId, 1, List.of(), Map.of(field, written)));
    assertThat(document.get(field).asDouble()).isZero();
    assertThat(document.get(field).isNull()).isEqualTo(!field.equals("sum"));
  }

  @ParameterizedTest
  @CsvSource({"0, 32", "5, 32", "12, 32", "40, 32", "40, 5", "40, 0"})
  void givenDataThatTheirKeyDoesNotOpen_whenMerged_thenTheCommitIsWrongForGood(
      int bytes, int keyBytes) {
    var docId = new DocId("bae-00000000-0000-5000-8000-000000000001");
    byte[] key = new EncryptionBlock(docId, null, Bytes.wrap(new byte[keyBytes])).encode();
    replica.keepKey(Bytes.wrap(key));
    var delta = new Delta.Lww(docId, "name", 1, version, Bytes.wrap(new byte[bytes]));
    Cid name = put(delta, List.of(), List.of(), BlockCodec.cid(key));
    Cid commit = commit(docId, 1, List.of(), Map.of("name", name));
    assertThatThrownBy(() -> replica.merge("User", commit, blocks))
        .isInstanceOfSatisfying(
            DefraException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.PEER_FAULT));
    assertThat(replica.state().get("User")).isEmpty();
    StoreAudit.run(replica.store(), replica.database());
  }
}
