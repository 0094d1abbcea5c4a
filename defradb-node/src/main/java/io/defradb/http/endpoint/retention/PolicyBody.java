package io.defradb.http.endpoint.retention;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.db.policy.RetentionPolicy;
import io.defradb.db.retention.policy.PolicyJson;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.execution.FilterText;
import io.defradb.http.body.RecordShapes;
import io.defradb.http.endpoint.p2p.PeerJson;
import io.defradb.json.JsonMembers;
import io.defradb.json.MemberCheck;
import io.defradb.replication.PeerInfo;
import io.defradb.replication.Replication;
import io.defradb.replication.Replicator;
import io.defradb.text.NearestName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Reads a retention policy from the body of a request. */
final class PolicyBody {
  private static final String PEER_ID = "/p2p/";

  private PolicyBody() {}

  static RetentionPolicy read(JsonNode body, @Nullable Replication replication) {
    for (Map.Entry<String, JsonNode> field : body.properties()) {
      if (!PolicyJson.FIELDS.contains(field.getKey())) { // these names are case-sensitive
        throw invalid(NearestName.unknown("field", "", field.getKey(), PolicyJson.FIELDS));
      }
    }
    MemberCheck.require(body, RecordShapes.of(PolicyJson.class));
    if (body.hasNonNull("keepers") && !body.get("keepers").isArray()) {
      throw invalid("keepers must be an array");
    }
    List<String> keepers = new ArrayList<>();
    for (JsonNode keeper : body.path("keepers")) {
      if (replication == null) {
        throw invalid("this node runs without peers, so it cannot have keepers");
      }
      keepers.add(name(peer(keeper), replication));
    }
    return PolicyJson.read(
        body, body.hasNonNull("filter") ? FilterText.toJson(body.get("filter")) : "", keepers);
  }

  private static PeerInfo peer(JsonNode keeper) {
    if (keeper.isObject()) {
      MemberCheck.require(keeper, PeerJson.PEER);
      var info = new JsonMembers(keeper);
      return new PeerInfo(info.text("ID"), info.texts("Addrs"));
    }
    String text = keeper.asText().strip();
    return text.startsWith("/") && !text.contains(PEER_ID)
        ? new PeerInfo("", List.of(text))
        : new PeerInfo(text, List.of());
  }

  /** Returns the peer's ID, after its best address if it has any. */
  private static String name(PeerInfo peer, Replication replication) {
    String id = peer.id().isEmpty() ? replicatorId(peer, replication) : peer.id();
    List<String> dialed =
        replication.reach().connections().stream()
            .filter(open -> open.peerId().equals(id))
            .map(open -> open.address())
            .toList();
    return peer.addresses().stream()
        .min(
            Comparator.comparing((String address) -> !dialed.contains(address))
                .thenComparing(
                    address -> address.startsWith("/ip4/127.") || address.startsWith("/ip6/::1/")))
        .map(address -> address.endsWith(PEER_ID + id) ? address : address + PEER_ID + id)
        .orElse(id);
  }

  private static String replicatorId(PeerInfo peer, Replication replication) {
    List<String> ids =
        replication.replicators().stream()
            .map(Replicator::peer)
            .filter(known -> !Collections.disjoint(known.addresses(), peer.addresses()))
            .map(PeerInfo::id)
            .toList();
    if (ids.size() != 1) {
      throw invalid(
          "a keeper needs its peer ID, unless exactly one replicator has its address: "
              + peer.addresses());
    }
    return ids.getFirst();
  }

  private static DefraException invalid(String message) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, message);
  }
}
