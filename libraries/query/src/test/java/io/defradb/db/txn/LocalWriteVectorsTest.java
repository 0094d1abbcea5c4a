package io.defradb.db.txn;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.AccessControl;
import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.crypto.KeyType;
import io.defradb.crypto.Signer;
import io.defradb.dag.BlockCodec;
import io.defradb.db.CommitReader;
import io.defradb.db.DocumentWriter.EncryptionChoice;
import io.defradb.db.Transaction;
import io.defradb.db.index.DocumentIndexes;
import io.defradb.db.index.IndexKeys;
import io.defradb.db.keys.StoredFields;
import io.defradb.db.parallel.IdleCoreExecutor;
import io.defradb.db.write.BlockFactory;
import io.defradb.db.write.StoreWriter.WriteSettings;
import io.defradb.db.write.WriteRandom;
import io.defradb.ddl.CollectionEditor;
import io.defradb.document.DocId;
import io.defradb.document.DocumentJson;
import io.defradb.document.FieldKind;
import io.defradb.document.FieldKinds;
import io.defradb.document.Value;
import io.defradb.event.EventBus;
import io.defradb.identity.Identity;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.SchemaFieldKind;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.storage.memory.MemoryStore;
import io.defradb.testing.Vectors;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Repeats the writes of the reference on one node, and compares every block byte for byte. */
class LocalWriteVectorsTest {
  private static final Value ZERO_TIME = new Value.Text("0001-01-01T00:00:00Z");
  private static final Map<String, String> KEYS =
      Map.of(
          "secp256k1", "e3b722906ee4e56368f581cd8b18ab0f48af1ea53e635e3f7b8acd076676f6ac",
          "ed25519", "9d61b19deffd5a60ba844af492ec2cc44449c5697b326919703bac031cae7f60");

  static Stream<JsonNode> localCases() {
    return Vectors.cases("blocks").stream()
        .filter(golden -> {
          for (JsonNode step : golden.get("steps")) {
            if (!List.of("create", "update", "delete").contains(step.get("op").asText())
                || step.has("userIdentity")) {
              return false;
            }
          }
          return !hasForeignHead(golden);
        });
  }

  /**
   * Returns whether a field links to another field's head. The reference finds heads by a prefix of
   * the field's number, so field 1 of a document with ten or more fields sometimes follows field
   * 19. Which one it was is random, so such a recording cannot be repeated.
   */
  private static boolean hasForeignHead(JsonNode golden) {
    Map<String, Delta> deltas = new HashMap<>();
    Map<String, List<Cid>> heads = new HashMap<>();
    for (JsonNode block : golden.get("blocks")) {
      if (!List.of("signature", "encryption").contains(block.get("kind").asText())) {
        var decoded = BlockCodec.decode(Bytes.hex(block.get("raw").asText()).toArray());
        deltas.put(block.get("cid").asText(), decoded.delta());
        heads.put(block.get("cid").asText(), decoded.heads());
      }
    }
    return deltas.entrySet().stream()
        .anyMatch(entry ->
            heads.get(entry.getKey()).stream()
                .anyMatch(
                    head -> !field(deltas.get(head.toString())).equals(field(entry.getValue()))));
  }

  private static String field(Delta delta) {
    return delta instanceof Delta.Lww lww
        ? lww.fieldName()
        : delta instanceof Delta.Counter counter ? counter.fieldName() : "";
  }

  @ParameterizedTest
  @MethodSource("localCases")
  void givenRecordedSteps_whenWrittenHere_thenTheBlocksAreTheReferences(JsonNode golden) {
    Deque<Long> nonces = new ArrayDeque<>();
    Set<String> expected = new HashSet<>();
    for (JsonNode block : golden.get("blocks")) {
      if (!block.get("kind").asText().equals("encryption")) {
        expected.add(block.get("cid").asText());
      }
    }
    collectNonces(golden, nonces);
    StoreDatabase database = open(signer(golden), nonces);
    var editor = new CollectionEditor();
    try (Transaction transaction = database.begin(false)) {
      editor.add(transaction, golden.get("sdl").asText());
      transaction.commit();
    }
    for (JsonNode step : golden.get("steps")) {
      if (step.has("error")) {
        String text =
            step.get("error")
                .asText()
                .replaceFirst("^error merging delta: ", "")
                .replaceFirst(" Cid: .*", "")
                .replaceFirst("\\.$", "");
        assertThatThrownBy(() -> run(database, step))
            .as("%s", golden.get("name"))
            .hasMessageContaining(text);
      } else {
        run(database, step);
      }
    }
    try (Transaction transaction = database.begin(true)) {
      for (String cid : expected) {
        Bytes raw = transaction.commits().raw(Cid.fromText(cid));
        assertThat(raw).as("block %s of %s", cid, golden.get("name")).isNotNull();
      }
      for (JsonNode node : golden.get("heads")) {
        for (JsonNode head : node) {
          checkHead(transaction, head);
        }
      }
    }
  }

  private static void checkHead(Transaction transaction, JsonNode head) {
    String docId = head.path("docID").asText();
    if (docId.isEmpty()) {
      return;
    }
    CommitReader.DocumentHeads heads = transaction.commits().heads(new DocId(docId)).orElseThrow();
    assertThat(transaction.commits().compositeHeads(new DocId(docId))).contains(heads.composite());
    Cid cid = Cid.fromText(head.get("cid").asText());
    boolean isKnown =
        heads.composite().contains(cid)
            || heads.fields().stream().anyMatch(field -> field.heads().contains(cid));
    assertThat(isKnown).as("head %s", cid).isTrue();
  }

  private static void run(StoreDatabase database, JsonNode step) {
    try (Transaction transaction = database.begin(false)) {
      CollectionVersion collection =
          transaction.catalog().activeByName(step.get("collection").asText()).orElseThrow();
      var writer = transaction.writer(Principal.ANONYMOUS);
      DocId docId = new DocId(step.path("docID").asText());
      switch (step.get("op").asText()) {
        case "create" -> {
          Set<String> fields = new HashSet<>();
          step.path("encryptFields").forEach(field -> fields.add(field.asText()));
          var encryption = new EncryptionChoice(step.path("encryptDoc").asBoolean(), fields);
          Map<String, Value> values = parse(collection, step.get("doc").asText());
          if (values.containsValue(ZERO_TIME)) { // the reference writes null in its place
            values.replaceAll((name, value) -> value.equals(ZERO_TIME) ? Value.NULL : value);
            writer.createWithId(collection, docId, values, encryption);
          } else {
            assertThat(writer.create(collection, values, encryption)).isEqualTo(docId);
          }
        }
        case "update" ->
            writer.update(collection, docId, parse(collection, step.get("patch").asText()));
        default -> writer.delete(collection, docId);
      }
      transaction.commit();
    }
  }

  private static Map<String, Value> parse(CollectionVersion collection, String json) {
    FieldKinds kinds =
        name -> {
          int number = StoredFields.number(collection, name);
          return number < 0
              ? null
              : collection.fields().get(number).kind() instanceof SchemaFieldKind.Scalar scalar
                  ? scalar.kind()
                  : FieldKind.ID;
        };
    return DocumentJson.parse(json, kinds);
  }

  /**
   * Collects the nonces of counters in the order of writing. Those of creates are zero and not
   * requested.
   */
  private static void collectNonces(JsonNode golden, Deque<Long> nonces) {
    for (JsonNode step : golden.get("steps")) {
      for (JsonNode cid : step.path("newBlocks")) {
        for (JsonNode block : golden.get("blocks")) {
          if (block.get("cid").equals(cid)
              && block.get("kind").asText().equals("counter")
              && !step.get("op").asText().equals("create")) {
            nonces.add(
                ((Delta.Counter)
                        BlockCodec.decode(Bytes.hex(block.get("raw").asText()).toArray()).delta())
                    .nonce());
          }
        }
      }
    }
  }

  private static @Nullable Signer signer(JsonNode golden) {
    JsonNode type = golden.path("nodeIdentity").path("A");
    return type.isTextual()
        ? Identity.parse(KeyType.byWord(type.asText()), KEYS.get(type.asText())).privateKey()
        : null;
  }

  private static StoreDatabase open(@Nullable Signer signer, Deque<Long> nonces) {
    var random =
        new WriteRandom() {
          @Override
          public long counterNonce() {
            return nonces.remove();
          }

          @Override
          public byte[] encryptionKey(DocId docId, String fieldName) {
            byte[] text =
                (fieldName + docId.text() + "examplekey1234567890examplekey12")
                    .getBytes(StandardCharsets.US_ASCII);
            return Arrays.copyOf(text, 32);
          }

          @Override
          public byte[] encryptionNonce() {
            return "deterministi".getBytes(StandardCharsets.US_ASCII);
          }
        };
    var settings =
        new WriteSettings(
            new BlockFactory(signer, IdleCoreExecutor.NONE),
            new DocumentIndexes(new IndexKeys(null)),
            random,
            AccessControl.OPEN,
            InstantSource.system());
    return StoreDatabase.open(
        new MemoryStore(), DatabaseOptions.of(Durability.OS, settings), new EventBus());
  }
}
