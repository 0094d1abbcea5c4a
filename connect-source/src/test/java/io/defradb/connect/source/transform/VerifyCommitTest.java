package io.defradb.connect.source.transform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.defradb.crdt.Delta;
import io.defradb.crypto.KeyType;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.dag.SignatureBlock;
import io.defradb.document.DocId;
import io.defradb.identity.Identity;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.errors.DataException;
import org.apache.kafka.connect.sink.SinkRecord;
import org.apache.kafka.connect.source.SourceRecord;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class VerifyCommitTest {
  private static final DocId DOCUMENT = new DocId("bae-1");
  private static final Identity ANN = Identity.generate(KeyType.ED25519, new Random(1));
  private static final Identity BOB = Identity.generate(KeyType.SECP256K1, new Random(2));

  /** A stored block with its signature block. */
  private record Signed(byte[] bytes, byte[] signature) {
    Cid cid() {
      return Cid.of(Cid.DAG_CBOR, bytes);
    }
  }

  private enum Forgery {
    BLOCK,
    FIELD_BLOCK,
    FIELD_LEFT_OUT,
    FIELD_ADDED,
    OTHER_DOCUMENT,
    OTHER_HEADS,
    OTHER_HEIGHT,
    OTHER_SIGNER,
    SIGNATURE_LEFT_OUT,
    SIGNATURE_OF_ANOTHER
  }

  @Test
  void givenACommitAsItWasMade_whenVerified_thenAHeaderSaysSo() {
    SourceRecord verified = apply(commit(ANN), Map.of());
    assertThat(verified.headers().lastWithName(VerifyCommit.VERIFIED).value()).isEqualTo(true);
    assertThat(apply(commit(BOB), Map.of())).isNotNull();
  }

  @ParameterizedTest
  @EnumSource(Forgery.class)
  void givenAForgedCommit_whenVerified_thenItIsRefused(Forgery forgery) {
    Map<String, Object> commit = commit(ANN);
    forge(commit, forgery);
    assertThatThrownBy(() -> apply(commit, Map.of())).isInstanceOf(DataException.class);
    assertThat(apply(commit, Map.of("failure.handling.mode", "skip"))).isNull();
    SourceRecord marked = apply(commit, Map.of("failure.handling.mode", "mark"));
    assertThat(marked.headers().lastWithName(VerifyCommit.VERIFIED).value()).isEqualTo(false);
    assertThat(marked.headers().lastWithName(VerifyCommit.FAULT).value())
        .isInstanceOf(String.class);
  }

  @Test
  void givenAnUnsignedCommit_whenNoSignatureIsRequired_thenItsBytesAreEnough() {
    Map<String, Object> unsigned = commit(null);
    assertThatThrownBy(() -> apply(unsigned, Map.of())).hasMessageContaining("not signed");
    assertThat(apply(unsigned, Map.of("signature.required", "false"))).isNotNull();
  }

  @Test
  void givenAnUnsignedFirstCommit_whenItsSuccessorIsSigned_thenItBelongsToThatSigner() {
    Map<String, Object> first = commit(null);
    Cid cid = Cid.fromText((String) first.get("cid"));

    first.put("successors", List.of(shown("", successor(cid, ANN))));
    assertThat(apply(first, Map.of("trusted.signers", ANN.did()))).isNotNull();
    assertThatThrownBy(() -> apply(first, Map.of("trusted.signers", BOB.did())))
        .hasMessageContaining("not trusted");

    first.put("successors", List.of(shown("", successor(cid, null))));
    assertThatThrownBy(() -> apply(first, Map.of())).hasMessageContaining("not signed");

    first.put("successors", List.of(shown("", successor(field("x", 1, ANN).cid(), ANN))));
    assertThatThrownBy(() -> apply(first, Map.of())).hasMessageContaining("does not follow");
  }

  @Test
  void givenAnUnsignedUpdate_whenItsSuccessorIsSigned_thenItIsStillUnsigned() {
    Cid first = Cid.fromText((String) commit(ANN).get("cid"));
    Signed update = successor(first, null);
    Map<String, Object> commit = shown("", update);
    commit.putAll(
        Map.of(
            "docID", DOCUMENT.text(),
            "heads", List.of(first.toString()),
            "height", 2L,
            "fields", List.of(),
            "successors", List.of(shown("", successor(update.cid(), ANN)))));

    assertThatThrownBy(() -> apply(commit, Map.of())).hasMessageContaining("not signed");
  }

  private static Signed successor(Cid parent, Identity signer) {
    var delta = new Delta.Composite(DOCUMENT, 2, "v1", Delta.Composite.ACTIVE);
    return sign(new Block(delta, List.of(parent), List.of(), null, null), signer);
  }

  @Test
  void givenTrustedSigners_whenAnotherSigned_thenItIsRefused() {
    assertThat(apply(commit(ANN), Map.of("trusted.signers", ANN.did()))).isNotNull();
    assertThatThrownBy(() -> apply(commit(BOB), Map.of("trusted.signers", ANN.did())))
        .hasMessageContaining("not trusted");
  }

  /** The record by which Connect stores the position of a collection without events. */
  @ParameterizedTest
  @ValueSource(strings = {"fail", "skip", "mark"})
  void givenAHeartbeatOfTheSource_whenVerified_thenItPassesAsItIs(String mode) {
    Schema schema = schema("io.defradb.connector.Heartbeat", "ts_ms");
    SourceRecord heartbeat = record(schema, new Struct(schema).put("ts_ms", "5"));
    assertThat(apply(heartbeat, Map.of("failure.handling.mode", mode))).isSameAs(heartbeat);
  }

  @Test
  void givenACommitUnderTheNameOfAHeartbeat_whenVerified_thenItIsRefused() {
    Schema schema = schema("io.defradb.connector.User.Commit", "block");
    SourceRecord commit = record(schema, new Struct(schema).put("block", "x"));
    assertThatThrownBy(() -> apply(commit, Map.of())).isInstanceOf(DataException.class);

    Schema heartbeat = schema("io.defradb.connector.Heartbeat", "ts_ms");
    var consumed =
        new SinkRecord("t", 0, null, "k", heartbeat, new Struct(heartbeat).put("ts_ms", "5"), 0);
    try (var transform = new VerifyCommit<SinkRecord>()) {
      assertThatThrownBy(() -> transform.apply(consumed))
          .as("before a sink, where anybody may have written it")
          .isInstanceOf(DataException.class);
    }
  }

  private static Schema schema(String name, String field) {
    return SchemaBuilder.struct().name(name).field(field, Schema.STRING_SCHEMA).build();
  }

  private static SourceRecord record(@Nullable Schema schema, Object value) {
    return new SourceRecord(Map.of(), Map.of(), "t", null, null, "k", schema, value);
  }

  @SuppressWarnings("unchecked")
  private static void forge(Map<String, Object> commit, Forgery forgery) {
    var fields = (List<Map<String, Object>>) commit.get("fields");
    switch (forgery) {
      case BLOCK -> commit.put("block", base64(block(DOCUMENT, 9, List.of(), ANN).bytes));
      case FIELD_BLOCK -> fields.get(0).put("block", base64(field("age", 42, ANN).bytes));
      case FIELD_LEFT_OUT -> commit.put("fields", List.of());
      case FIELD_ADDED ->
          commit.put("fields", List.of(fields.get(0), shown("age", field("age", 1, ANN))));
      case OTHER_DOCUMENT -> commit.put("docID", "bae-2");
      case OTHER_HEADS -> commit.put("heads", List.of(commit.get("cid")));
      case OTHER_HEIGHT -> commit.put("height", 2L);
      case OTHER_SIGNER -> commit.put("signer", BOB.did());
      case SIGNATURE_LEFT_OUT -> commit.remove("signature");
      case SIGNATURE_OF_ANOTHER ->
          commit.put("signature", base64(block(DOCUMENT, 1, List.of(), BOB).signature));
    }
  }

  private static SourceRecord apply(Map<String, Object> commit, Map<String, String> settings) {
    return apply(record(null, commit), settings);
  }

  private static SourceRecord apply(SourceRecord record, Map<String, String> settings) {
    try (var transform = new VerifyCommit<SourceRecord>()) {
      transform.configure(settings);
      return transform.apply(record);
    }
  }

  /** Returns a commit as JSON without a schema: bytes in base64. */
  private static Map<String, Object> commit(Identity signer) {
    Signed name = field("name", 7, signer);
    Signed composite = block(DOCUMENT, 1, List.of(new DagLink("name", name.cid())), signer);
    Map<String, Object> commit = new HashMap<>();
    commit.put("cid", composite.cid().toString());
    commit.put("docID", DOCUMENT.text());
    commit.put("heads", List.of());
    commit.put("height", 1L);
    commit.put("block", base64(composite.bytes));
    commit.put("fields", List.of(shown("name", name)));
    if (signer != null) {
      commit.put("signature", base64(composite.signature));
      commit.put("signer", signer.did());
    }
    return commit;
  }

  private static Map<String, Object> shown(String name, Signed field) {
    Map<String, Object> shown = new HashMap<>();
    shown.put("name", name);
    shown.put("cid", field.cid().toString());
    shown.put("block", base64(field.bytes));
    shown.put("signature", field.signature == null ? null : base64(field.signature));
    return shown;
  }

  private static Signed block(DocId document, long height, List<DagLink> links, Identity signer) {
    var delta = new Delta.Composite(document, height, "v1", Delta.Composite.ACTIVE);
    return sign(new Block(delta, List.of(), links, null, null), signer);
  }

  private static Signed field(String name, int value, Identity signer) {
    var delta = new Delta.Lww(DOCUMENT, name, 1, "v1", Bytes.wrap(new byte[] {(byte) value}));
    return sign(new Block(delta, List.of(), List.of(), null, null), signer);
  }

  private static Signed sign(Block block, Identity signer) {
    byte[] unsigned = BlockCodec.encode(block);
    if (signer == null) {
      return new Signed(unsigned, null);
    }
    var key = signer.privateKey();
    byte[] signature =
        new SignatureBlock(
                key.type().algorithm(),
                Bytes.utf8(key.publicKey().text()),
                Bytes.wrap(key.sign(unsigned)))
            .encode();
    Cid cid = Cid.of(Cid.DAG_CBOR, signature);
    return new Signed(BlockCodec.withSignature(block, unsigned, cid), signature);
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }

  @Test
  void givenTheHeaderOfAnErasure_whenVerified_thenOnlyARecordWithoutBlocksIsExempt() {
    SourceRecord erasure = record(null, Map.of("op", "d", "block", "", "fields", List.of()));
    erasure.headers().addBoolean("defradb.erased", true);
    assertThat(apply(erasure, Map.of()).headers().lastWithName(VerifyCommit.VERIFIED).value())
        .isEqualTo(false);

    Map<String, Object> commit = commit(ANN);
    forge(commit, Forgery.BLOCK);
    commit.put("op", "d");
    assertThatThrownBy(
            () -> apply(erasure.newRecord("t", null, null, "k", null, commit, null), Map.of()))
        .isInstanceOf(DataException.class);
  }
}
