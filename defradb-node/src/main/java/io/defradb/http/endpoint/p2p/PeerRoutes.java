package io.defradb.http.endpoint.p2p;

import io.defradb.db.account.Account;
import io.defradb.db.account.AccountEntry;
import io.defradb.db.account.Notice;
import io.defradb.document.JsonWriter;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Response;
import io.defradb.replication.NetworkReach;
import io.defradb.replication.PeerAccount;
import io.defradb.replication.PeerStatus;
import io.defradb.replication.Problem;
import io.defradb.replication.Replication;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Defines the HTTP endpoints {@code GET /api/v0/p2p/info}, {@code reach} and {@code status}, which
 * report the node's peer ID and addresses, its reachability and its replication lag per peer.
 */
final class PeerRoutes {
  private static final String STATUS =
      """
      {"type":"array","items":{"type":"object","properties":{"ID":{"type":"string"},
      "Connected":{"type":"boolean"},"AcknowledgedSeq":{"type":"integer"},
      "LastSeq":{"type":"integer"},"Lag":{"type":"integer"},"OwedDocuments":{"type":"integer"},
      "RefusedDocuments":{"type":"integer"},
      "LastSuccess":{"type":"string","nullable":true},
      "LastFailure":{"type":"string","nullable":true},
      "Problems":{"type":"array","items":{"type":"object","properties":{"Cause":{"type":"string"},
      "Manual":{"type":"string"},
      "Collection":{"type":"string"},"DocID":{"type":"string"},"Field":{"type":"string"},
      "Detail":{"type":"string"}}}},
      "Pending":{"type":"integer"},"PendingSeconds":{"type":"integer"},
      "Undelivered":{"type":"array","items":{"type":"object","properties":{"State":{"type":"string"},
      "Reason":{"type":"string"},"Collection":{"type":"string"},"Count":{"type":"integer"},
      "DocIDs":{"type":"array","items":{"type":"string"}},"Remedy":{"type":"string"}}}},
      "LeftOut":{"type":"array","items":{"type":"object","properties":{"Collection":{"type":"string"},
      "Filter":{"type":"string"},"Count":{"type":"integer"},
      "DocIDs":{"type":"array","items":{"type":"string"}}}}}}}}\
      """;

  private static final String REACH =
      """
      {"type":"object","properties":{"Reachable":{"type":"boolean","nullable":true},
      "Relays":{"type":"array","items":{"type":"object","properties":{"ID":{"type":"string"},
      "Addrs":{"type":"array","items":{"type":"string"}},
      "Error":{"type":"string","nullable":true}}}},
      "Connections":{"type":"array","items":{"type":"object","properties":{"ID":{"type":"string"},
      "Addr":{"type":"string"},"Relayed":{"type":"boolean"},"Limited":{"type":"boolean"},
      "Outbound":{"type":"boolean"}}}},
      "Notes":{"type":"array","items":{"type":"string"}}}}\
      """;

  private PeerRoutes() {}

  static List<P2pRoute> all() {
    return List.of(
        new P2pRoute(
            P2pEndpoints.api(
                    Method.GET, "/p2p/info", "peer_info", "Get the node's peer ID and addresses")
                .answers(PeerJson.INFO),
            PeerRoutes::info),
        new P2pRoute(
            P2pEndpoints.api(
                    Method.GET,
                    "/p2p/reach",
                    "peer_reach",
                    "Get how peers can reach the node and are connected to it")
                .answers(REACH),
            PeerRoutes::reach),
        new P2pRoute(
            P2pEndpoints.api(
                    Method.GET, "/p2p/status", "peer_status", "Get the progress of each replicator")
                .answers(STATUS),
            PeerRoutes::status));
  }

  private static Response info(Replication replication, HttpCall call) {
    var json = new JsonWriter();
    PeerJson.write(json, replication.info());
    return Response.json(json);
  }

  private static Response reach(Replication replication, HttpCall call) {
    NetworkReach reach = replication.reach();
    var json = new JsonWriter().beginObject().name("Reachable");
    if (reach.isReachable() == null) {
      json.nullValue();
    } else {
      json.bool(reach.isReachable());
    }
    json.name("Relays").beginArray();
    for (NetworkReach.Relay relay : reach.relays()) {
      json.beginObject().name("ID").string(relay.peerId());
      PeerJson.write(json.name("Addrs"), relay.addresses());
      text(json.name("Error"), relay.error());
      json.endObject();
    }
    json.endArray().name("Connections").beginArray();
    for (NetworkReach.OpenConnection open : reach.connections()) {
      json.beginObject().name("ID").string(open.peerId());
      json.name("Addr").string(open.address());
      json.name("Relayed").bool(open.isRelayed());
      json.name("Limited").bool(open.isLimited());
      json.name("Outbound").bool(open.isOutbound());
      json.endObject();
    }
    PeerJson.write(json.endArray().name("Notes"), reach.notes());
    return Response.json(json.endObject());
  }

  private static Response status(Replication replication, HttpCall call) {
    var json = new JsonWriter().beginArray();
    Map<String, PeerAccount> accounts = replication.accountsByPeer();
    for (PeerStatus status : replication.status()) {
      json.beginObject().name("ID").string(status.peerId());
      json.name("Connected").bool(status.isConnected());
      json.name("AcknowledgedSeq").number(status.acknowledgedSeq());
      json.name("LastSeq").number(status.lastSeq());
      json.name("Lag").number(status.lag());
      json.name("OwedDocuments").number(status.owedDocuments());
      json.name("RefusedDocuments").number(status.refusedDocuments());
      Instant success = status.lastSuccess();
      text(json.name("LastSuccess"), success == null ? null : success.toString());
      text(json.name("LastFailure"), status.lastFailure());
      json.name("Problems").beginArray();
      for (Problem problem : status.problems()) {
        json.beginObject().name("Cause").string(problem.cause().label());
        json.name("Collection").string(problem.collection());
        json.name("DocID").string(problem.docId()).name("Field").string(problem.field());
        json.name("Detail").string(problem.detail());
        json.name("Manual").string(Notice.manual(problem.cause().label())).endObject();
      }
      json.endArray();
      write(
          json, accounts.getOrDefault(status.peerId(), new PeerAccount(Account.EMPTY, List.of())));
      json.endObject();
    }
    return Response.json(json.endArray());
  }

  private static void write(JsonWriter json, PeerAccount peer) {
    json.name("Pending").number(peer.account().pending());
    json.name("PendingSeconds").number(peer.account().pendingAge().toSeconds());
    json.name("Undelivered").beginArray();
    for (AccountEntry entry : peer.account().entries()) {
      json.beginObject().name("State").string(entry.state().label());
      json.name("Reason").string(entry.reason()).name("Collection").string(entry.collection());
      PeerJson.write(json.name("Count").number(entry.count()).name("DocIDs"), entry.samples());
      json.name("Remedy").string(entry.remedy()).endObject();
    }
    json.endArray().name("LeftOut").beginArray();
    for (PeerAccount.LeftOut part : peer.leftOut()) {
      json.beginObject().name("Collection").string(part.collection());
      json.name("Filter").string(part.filter()).name("Count").number(part.count());
      PeerJson.write(json.name("DocIDs"), part.samples());
      json.endObject();
    }
    json.endArray();
  }

  private static void text(JsonWriter json, @Nullable String value) {
    if (value == null) {
      json.nullValue();
    } else {
      json.string(value);
    }
  }
}
