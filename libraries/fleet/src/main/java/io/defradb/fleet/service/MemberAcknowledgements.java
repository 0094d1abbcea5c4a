package io.defradb.fleet.service;

import io.defradb.db.account.AccountEntry;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.FleetStatus;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.MemberStatus;
import io.defradb.fleet.hub.MemberHistory;
import io.defradb.fleet.peer.Membership;
import io.defradb.fleet.peer.RecordExchange;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.replication.Acknowledgements;
import io.defradb.replication.Warning;
import io.defradb.replication.service.LinkServices;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.Logger;

/**
 * On a hub, stores what operators acknowledge for a member, and passes it on. All hubs hide the
 * entries at once; the member ends them when it is connected. Thread-safe.
 */
final class MemberAcknowledgements {
  private static final Logger LOG = Loggers.get("fleet");

  private final Membership membership;
  private final RecordExchange exchange;
  private final LinkServices links;

  /** The IDs for which each connected member was last asked. */
  private Map<PeerId, Set<String>> sent = Map.of();

  MemberAcknowledgements(Membership membership, RecordExchange exchange, LinkServices links) {
    this.membership = membership;
    this.exchange = exchange;
    this.links = links;
  }

  /** Acknowledges entries of a member with a name or peer ID, see {@link Fleet#acknowledge}. */
  void acknowledge(FleetState state, FleetStatus status, String name, Set<String> ids) {
    MemberStatus member =
        status.members().stream()
            .filter(each -> each.name().equals(name) || each.peerId().equals(name))
            .findFirst()
            .orElseThrow(() ->
                new DefraException(
                    ErrorCode.INVALID_ARGUMENT,
                    "the fleet has no member with this name; `defradb fleet status` lists the names",
                    "Name",
                    name));
    Optional<MemberAccount> account =
        Optional.ofNullable(member.report()).map(MemberReport::account);
    Acknowledgements.check(ids, account.map(MemberAccount::ids).orElse(Set.of()));
    PeerId peer = PeerId.parse(member.peerId());
    membership
        .registry()
        .mergeHistories(
            List.of(
                MemberHistory.of(peer, "").withAcknowledged(ids, membership.clock().instant())));
    Stream.concat(
            account.orElseThrow().entries().stream()
                .filter(it -> ids.contains(it.id()))
                .map(AccountEntry::text),
            account.orElseThrow().warnings().stream()
                .filter(it -> ids.contains(it.id()))
                .map(Warning::text))
        .forEach(text ->
            LOG.atInfo()
                .addKeyValue("Name", member.name())
                .addKeyValue("Entry", text)
                .log("Acknowledged an entry of a member"));
    if (peer.equals(state.self())) {
      links.acknowledge(ids);
    }
    exchange.update();
    deliver(state);
  }

  /**
   * Asks the members that still report acknowledged entries for a report; its response ends them.
   */
  synchronized void deliver(FleetState state) {
    Map<PeerId, Set<String>> open = new HashMap<>();
    for (MemberHistory history : membership.registry().histories()) {
      PeerId peer = history.peer();
      if (!history.acknowledged().isEmpty() && membership.sessions().isConnected(peer)) {
        Set<String> ids = membership.undeliveredAcknowledgements(state, peer);
        if (!ids.isEmpty()) {
          open.put(peer, ids);
          if (!ids.equals(sent.get(peer))) {
            exchange.requestReport(peer);
          }
        }
      }
    }
    sent = open;
  }
}
