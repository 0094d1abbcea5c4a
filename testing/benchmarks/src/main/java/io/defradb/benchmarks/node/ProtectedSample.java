package io.defradb.benchmarks.node;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.defradb.client.ClientSettings;
import io.defradb.client.DefraClient;
import io.defradb.client.NodeTokens;
import io.defradb.crypto.KeyType;
import io.defradb.identity.Identity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Creates documents with an owner and a reader, and checks who can read them after a restore. */
final class ProtectedSample {
  private static final int DOCUMENTS = 300;
  private static final int SHARED_EVERY = 3;
  private static final String POLICY =
      """
      name: diaries
      resources:
        diary:
          permissions:
            read: {expr: owner + reader}
            update: {expr: owner}
            delete: {expr: owner}
          relations:
            owner: {types: [actor]}
            reader: {types: [actor]}
      """;

  private final Identity readerIdentity = newIdentity();
  private final DefraClient anonymous;
  private final DefraClient owner;
  private final DefraClient reader;

  ProtectedSample(int port) {
    var settings = ClientSettings.anonymous("http://127.0.0.1:" + port);
    anonymous = new DefraClient(settings);
    owner = client(settings, newIdentity());
    reader = client(settings, readerIdentity);
  }

  private static Identity newIdentity() {
    return Identity.generate(KeyType.SECP256K1, new SecureRandom());
  }

  private DefraClient client(ClientSettings settings, Identity identity) {
    return new DefraClient(
        new ClientSettings(
            settings.url(),
            NodeTokens.forNode(
                settings.url(), anonymous, identity, Duration.ofHours(1), InstantSource.system()),
            settings.connectTimeout(),
            settings.requestTimeout()));
  }

  void create() throws IOException, InterruptedException {
    JsonNode policy =
        owner.call("POST", "/acp/document/policy", POLICY.getBytes(StandardCharsets.UTF_8));
    owner.addSchema(
        "type Diary @policy(id: %s, resource: \"diary\") { n: Int }"
            .formatted(policy.required("PolicyID")));
    for (int n = 0; n < DOCUMENTS; n++) {
      JsonNode created =
          owner.graphql("mutation { create_Diary(input: {n: " + n + "}) { _docID } }", Map.of());
      if (n % SHARED_EVERY == 0) {
        share(created.findPath("_docID").asText());
      }
    }
  }

  private void share(String docId) throws IOException, InterruptedException {
    Map<String, String> relationship =
        Map.of(
            "CollectionName",
            "Diary",
            "DocID",
            docId,
            "Relation",
            "reader",
            "TargetActor",
            readerIdentity.did());
    owner.call(
        "POST", "/acp/document/relationship", new ObjectMapper().writeValueAsBytes(relationship));
  }

  /** Returns a summary. Throws if a caller reads other documents than it was granted. */
  String check() throws InterruptedException {
    List<Integer> all = IntStream.range(0, DOCUMENTS).boxed().toList();
    List<Integer> shared = all.stream().filter(n -> n % SHARED_EVERY == 0).toList();
    require(owner, all);
    require(reader, shared);
    require(anonymous, List.of());
    return "same rights: the owner reads %d documents, the reader %d, and others none"
        .formatted(all.size(), shared.size());
  }

  private static void require(DefraClient caller, List<Integer> granted)
      throws InterruptedException {
    List<Integer> read =
        caller.graphql("{ Diary(order: {n: ASC}) { n } }", Map.of()).findValues("n").stream()
            .map(JsonNode::asInt)
            .toList();
    if (!read.equals(granted)) {
      throw new IllegalStateException("a caller reads " + read + " instead of " + granted);
    }
  }
}
