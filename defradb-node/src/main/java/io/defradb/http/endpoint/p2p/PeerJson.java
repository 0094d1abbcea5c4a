package io.defradb.http.endpoint.p2p;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.JsonType.ListOf;
import io.defradb.json.JsonType.Simple;
import io.defradb.replication.PeerInfo;
import io.defradb.v019.json.JsonBody;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes a libp2p peer's ID and addresses, and lists of names, as JSON for the HTTP
 * endpoints below {@code /api/v0/p2p}.
 */
public final class PeerJson {
  public static final JsonShape PEER = JsonShape.of("peer.addrInfoJson").text("ID").texts("Addrs");

  public static final String INFO =
      "{\"type\":\"object\",\"properties\":{\"ID\":{\"type\":\"string\"},\"Addrs\":"
          + P2pEndpoints.NAMES
          + "}}";

  private PeerJson() {}

  static void write(JsonWriter json, PeerInfo peer) {
    json.beginObject().name("ID").string(peer.id());
    write(json.name("Addrs"), peer.addresses()).endObject();
  }

  static JsonWriter write(JsonWriter json, List<String> texts) {
    json.beginArray();
    texts.forEach(json::string);
    return json.endArray();
  }

  /** Returns the peer of a request. A missing one has no ID, which replication rejects. */
  static PeerInfo orEmpty(@Nullable PeerInfo peer) {
    return peer == null ? new PeerInfo("", List.of()) : peer;
  }

  /** Adds the member {@code Info}, a peer, to the shape of a body. */
  static JsonShape withPeer(JsonShape body) {
    return body.separate("Info", PEER);
  }

  /** Reads the peer from a body with that member. Missing values are empty. */
  static PeerInfo peer(JsonMembers body) {
    var info = new JsonMembers(body.get("Info"));
    return new PeerInfo(info.text("ID"), info.texts("Addrs"));
  }

  /**
   * Reads a body that is a list of names; null is an empty one.
   *
   * @throws DefraException INVALID_JSON
   */
  static List<String> texts(JsonNode array) {
    JsonBody.DECODER.check(array, new ListOf(Simple.TEXT), null);
    var texts = new ArrayList<String>(array.size());
    array.forEach(text -> texts.add(text.asText("")));
    return texts;
  }
}
