package io.defradb.replication.protocol.rights;

import io.defradb.acp.DocumentRights;
import io.defradb.acp.RightsStore;
import io.defradb.db.Transaction;
import io.defradb.db.account.Cure;
import io.defradb.db.account.Notice;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.FirstCommit;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.logging.Loggers;
import io.defradb.replication.gate.PeerRights;
import io.defradb.replication.gate.ProposedRights;
import io.defradb.replication.gate.RightsEntry;
import io.defradb.replication.gate.problem.Warnings;
import io.defradb.replication.gate.reader.RightsPage;
import io.defradb.schema.CollectionVersion;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores the rights that peers send, as far as each peer may change them. Thread-safe; it writes
 * the store.
 */
record RightsReceiver(RightsContext context, Warnings warnings) {
  private static final Logger LOG = Loggers.get("net");
  private static final int ENTRIES_PER_TRANSACTION = 128;

  /** The number of relationships that the warning about one document follows. */
  private static final int REPORTED_MAX = 16;

  /** Size beyond which only authorities and local users can enlarge the rights of a document. */
  private static final int GROWN_BYTES_MAX = RightsPage.RIGHTS_BYTES_MAX / 4;

  /** The result of one entry. */
  private enum Outcome {
    DONE,
    /** The peer may not change the document in the state that this node has. */
    DEFERRED,
    /** Outside a fleet, the peer is neither a source of the document nor trusted with it. */
    UNTRUSTED,
    OTHER_OWNER,
    /** The peer protects a document that is public on this node. */
    PUBLIC_HERE,
    /** The rights would open a protected field that the peer may not update. */
    OPENS_FIELD,
    TOO_LARGE,
    /** A peer that may only read knows of revocations that this node lacks. */
    REVOKED_ELSEWHERE
  }

  private record Result(String collection, Outcome outcome, Cure cure) {}

  /** Stores the rights that this node has requested for named documents. */
  void receive(PeerId peer, List<RightsEntry> entries) {
    receive(peer, entries, true);
  }

  /** Returns false if entries were ignored because their collection is not accepted. */
  boolean receiveChanges(PeerId peer, List<RightsEntry> entries) {
    return receive(peer, entries, false);
  }

  private boolean receive(PeerId peer, List<RightsEntry> entries, boolean areRequested) {
    if (entries.isEmpty() || !context.views().rules().exchangesRights(peer)) {
      return entries.isEmpty();
    }
    var isComplete = new AtomicBoolean(true);
    Map<Outcome, DocId> examples = new EnumMap<>(Outcome.class);
    Map<DocId, Result> results = new LinkedHashMap<>();
    for (int i = 0; i < entries.size(); i += ENTRIES_PER_TRANSACTION) {
      List<RightsEntry> some =
          entries.subList(i, Math.min(entries.size(), i + ENTRIES_PER_TRANSACTION));
      context.known().recordRevocations();
      context.write(
          new Origin.Remote(peer.toString()),
          transaction -> {
            for (RightsEntry entry : some) {
              transaction
                  .catalog()
                  .activeById(entry.collectionId())
                  .filter(found -> found.policy() != null && !transaction.access().isExternal())
                  .filter(
                      found -> context.rights(transaction, peer, found).areRevocationsAccepted())
                  .ifPresentOrElse(
                      found -> {
                        if (areRequested || !isForOtherCopies(transaction, found, entry)) {
                          results.put(entry.docId(), store(transaction, peer, found, entry));
                        }
                      },
                      () -> isComplete.set(false));
            }
          });
    }
    results.forEach((docId, result) -> {
      examples.put(result.outcome, docId);
      warn(docId, result);
    });
    examples.forEach((outcome, docId) -> log(peer, outcome, docId));
    return isComplete.get();
  }

  /** Returns whether an entry has only revocations, of a document that this node has never had. */
  private static boolean isForOtherCopies(
      Transaction transaction, CollectionVersion collection, RightsEntry entry) {
    DocumentRights sent = entry.rights();
    return !sent.relationships().isEmpty()
        && sent.equals(sent.withoutGrants())
        && transaction.rights().ownership(collection, entry.docId()) == null
        && transaction.commits().tip(collection, entry.docId()).isEmpty();
  }

  private Result store(
      Transaction transaction, PeerId peer, CollectionVersion collection, RightsEntry entry) {
    Outcome outcome = apply(transaction, peer, collection, entry);
    if (outcome == Outcome.DEFERRED) {
      Deferred.ofRights(peer, entry).put(transaction.local(), context.clock().instant());
    }
    return new Result(
        collection.name(),
        outcome,
        outcome == Outcome.REVOKED_ELSEWHERE
            ? Cure.revoked(lackedRevocations(known(transaction, collection, entry.docId()), entry))
            : Cure.NONE);
  }

  private static void log(PeerId peer, Outcome outcome, DocId docId) {
    if (outcome != Outcome.DONE) {
      LOG.atWarn()
          .addKeyValue("Peer", peer)
          .addKeyValue("DocID", docId)
          .log(cause(outcome).detail());
    }
  }

  private void warn(DocId docId, Result result) {
    if (result.outcome != Outcome.DONE) {
      warnings.add(cause(result.outcome), result.collection, docId.text(), result.cure);
    }
  }

  private static Notice cause(Outcome outcome) {
    return switch (outcome) {
      case OTHER_OWNER -> Notice.RIGHTS_OTHER_OWNER;
      case PUBLIC_HERE -> Notice.RIGHTS_PUBLIC_HERE;
      case UNTRUSTED -> Notice.RIGHTS_UNTRUSTED;
      case OPENS_FIELD -> Notice.RIGHTS_OPENS_FIELD;
      case TOO_LARGE -> Notice.RIGHTS_TOO_LARGE;
      case REVOKED_ELSEWHERE -> Notice.RIGHTS_REVOKED_ELSEWHERE;
      default -> Notice.RIGHTS_DEFERRED;
    };
  }

  /** Stores rights that were deferred, and ends their warning. */
  void receiveDeferred(PeerId peer, CollectionVersion collection, RightsEntry entry) {
    warnings.remove(Notice.RIGHTS_DEFERRED, collection.name(), entry.docId());
    receive(peer, List.of(entry));
  }

  /** Returns whether a deferred entry would be deferred again. Writes nothing. */
  boolean isDeferred(
      Transaction transaction, PeerId peer, CollectionVersion collection, DocId docId) {
    return !context.isAuthority(peer)
        && (known(transaction, collection, docId) == null
            ? FirstCommit.origin(transaction, collection, docId)
                .map(origin -> !origin.equals(new Origin.Remote(peer.toString())))
                .orElseGet(() -> transaction.commits().isCut(docId))
            : !context.rights(transaction, peer, collection).mayChangeRights(docId));
  }

  private @Nullable DocumentRights known(
      Transaction transaction, CollectionVersion collection, DocId docId) {
    return context
        .known()
        .find(transaction, collection, docId)
        .filter(rights -> !rights.isClosed())
        .orElse(null);
  }

  private Outcome apply(
      Transaction transaction, PeerId peer, CollectionVersion collection, RightsEntry entry) {
    DocumentRights sent = entry.rights();
    DocId docId = entry.docId();
    PeerRights rights = context.rights(transaction, peer, collection);
    RightsStore store = transaction.rights();
    RightsStore.Ownership ownership = store.ownership(collection, docId);
    if (rights.areVoid(sent)) {
      if (sent.isPublic() && ownership != null && ownership.isClosed() && rights.mayChange(docId)) {
        store.put(collection, docId, sent, false);
      }
      return Outcome.DONE;
    }
    DocumentRights known = known(transaction, collection, docId);
    boolean isConfirmed = ownership != null && ownership.isConfirmed();
    if (!rights.areAccepted()) {
      DocumentRights kept = revoke(transaction, collection, entry, rights, known, isConfirmed);
      return !lackedRevocations(kept, entry).isEmpty() && rights.mayKnowRevocations(docId)
          ? Outcome.REVOKED_ELSEWHERE
          : Outcome.DONE;
    }
    boolean isOtherOwner = known != null && !known.owner().equals(sent.owner());

    boolean hasFields = !collection.fieldPolicies().isEmpty();
    if (context.isAuthority(peer)) {
      boolean isDecided = isConfirmed || context.isAuthority(context.host().id());
      // A device that only claims to be the creator must not keep its access to fields.
      boolean isOtherCreator =
          hasFields && known != null && !known.creator().equals(sent.creator());
      DocumentRights merged =
          known == null || ((isOtherOwner || isOtherCreator) && !isDecided)
              ? sent
              : known.merge(sent);
      if (!merged.equals(known)) {
        store.put(collection, docId, merged, true);
      } else if (!isConfirmed) {
        store.confirm(collection, docId, merged);
      }
      return isOtherOwner ? Outcome.OTHER_OWNER : Outcome.DONE;
    }

    if (known != null && isOtherOwner) {
      return known.isPublic() ? Outcome.PUBLIC_HERE : Outcome.OTHER_OWNER;
    }
    var proposed = new ProposedRights(transaction, peer, collection, docId);
    DocumentRights merged =
        known == null
            ? proposed.find().map(sent::merge).orElse(sent)
            : known.merge(sent.withCreator(known.creator()));
    if (merged.equals(known)) {
      return Outcome.DONE;
    }
    if (merged.size() > Math.max(GROWN_BYTES_MAX, known == null ? 0 : known.size())) {
      return Outcome.TOO_LARGE;
    }
    if (isDeferred(transaction, peer, collection, docId)) {
      if (merged.equals(revoke(transaction, collection, entry, rights, known, isConfirmed))) {
        return Outcome.DONE;
      }
      return rights.areDeferred() ? Outcome.DEFERRED : Outcome.UNTRUSTED;
    }
    return rights.store(docId, known, merged, isConfirmed) ? Outcome.DONE : Outcome.OPENS_FIELD;
  }

  /** Returns the first granted relationships that the revocations of an entry would end. */
  private static List<DocumentRights.Key> lackedRevocations(
      @Nullable DocumentRights known, RightsEntry entry) {
    if (known == null || !known.owner().equals(entry.rights().owner())) {
      return List.of();
    }
    Set<DocumentRights.Key> revoked = known.withoutGrants().relationships().keySet();
    return known
        .merge(entry.rights().withoutGrants())
        .withoutGrants()
        .relationships()
        .keySet()
        .stream()
        .filter(key -> known.relationships().containsKey(key) && !revoked.contains(key))
        .limit(REPORTED_MAX)
        .toList();
  }

  /** Applies only the revocations of an entry, if the peer may revoke, and returns the result. */
  private static @Nullable DocumentRights revoke(
      Transaction transaction,
      CollectionVersion collection,
      RightsEntry entry,
      PeerRights rights,
      @Nullable DocumentRights known,
      boolean isConfirmed) {
    if (known == null
        || !known.owner().equals(entry.rights().owner())
        || !rights.mayRevoke(entry.docId())) {
      return known;
    }
    DocumentRights merged =
        known.merge(entry.rights().withoutGrants().withCreator(known.creator()));
    if (!merged.equals(known)) {
      transaction.rights().put(collection, entry.docId(), merged, isConfirmed);
    }
    return merged;
  }
}
