package io.defradb.replication.job.retention;

import io.defradb.db.Transaction;
import io.defradb.db.log.Origin;
import io.defradb.document.DocId;
import io.defradb.libp2p.host.Host;
import io.defradb.replication.gate.Members.FleetNode;
import io.defradb.replication.gate.PeerRules;
import io.defradb.replication.gate.Views;
import io.defradb.replication.gate.digest.ChainHeads;
import io.defradb.replication.gate.scope.Scope;
import io.defradb.schema.CollectionVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;

/**
 * On the only hub of a group, finds an offline device for which documents have changed since its
 * last connection. Devices fetch their documents, so no replicator records what they lack.
 * Thread-safe.
 */
public record AbsentReaders(Host host, Views views) {
  /** A hub notices the end of a connection after about this time, in which nothing has arrived. */
  private static final Duration SILENCE = Duration.ofMinutes(1);

  /** A device that has had the chance to fetch the changes up to a time. */
  private record Reader(FleetNode device, Instant until, Scope scope) {}

  /** Returns the name of such a device. It reads the heads of the whole collection. */
  Optional<String> find(Transaction transaction, CollectionVersion collection) {
    List<Reader> readers = readers(transaction, collection);
    var found = new AtomicReference<String>();
    if (!readers.isEmpty()) {
      transaction
          .commits()
          .scanHeads(
              collection,
              ChainHeads.COLLECTION,
              null,
              (docId, heads) -> {
                lacking(readers, transaction, collection, docId).ifPresent(found::set);
                return found.get() == null;
              });
    }
    return Optional.ofNullable(found.get());
  }

  private static Optional<String> lacking(
      List<Reader> readers, Transaction transaction, CollectionVersion collection, DocId docId) {
    long seq = transaction.commits().tip(collection, docId).map(it -> it.seq()).orElse(0L);
    return readers.stream()
        .filter(it -> isNewer(transaction, seq, it))
        .filter(it -> isNewer(transaction, Math.min(seq, it.scope.lastSharedSeq(docId)), it))
        .map(it -> it.device.name())
        .findFirst();
  }

  private static boolean isNewer(Transaction transaction, long seq, Reader reader) {
    String id = reader.device.peer().toString();
    return transaction
        .log()
        .entry(seq)
        .filter(it -> it.time().isAfter(reader.until))
        .filter(it -> !(it.origin() instanceof Origin.Remote sender && sender.peerId().equals(id)))
        .isPresent();
  }

  private List<Reader> readers(Transaction transaction, CollectionVersion collection) {
    PeerRules rules = views.rules();
    List<Reader> readers = new ArrayList<>();
    for (FleetNode member : rules.members().members()) {
      String filter = rules.sharing().sentFilter(member.peer(), collection).orElse(null);
      if (filter == null || member.hasLeft() || member.peer().equals(host.id())) {
        continue;
      }
      if (rules.members().isHub(member.peer())) {
        return List.of(); // that hub keeps the documents
      }
      if (!host.isConnected(member.peer()) && rules.members().sharesRights(member.peer())) {
        Scope scope = views.scopes().matching(transaction, collection, filter);
        Instant contact = rules.members().lastContact(member.peer()).orElse(Instant.EPOCH);
        readers.add(new Reader(member, contact.minus(SILENCE), scope));
      }
    }
    return readers;
  }
}
