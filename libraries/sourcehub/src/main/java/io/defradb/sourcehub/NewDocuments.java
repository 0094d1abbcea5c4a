package io.defradb.sourcehub;

import io.defradb.acp.AccessRequests;
import io.defradb.acp.Principal;
import io.defradb.acp.policy.PolicyFault;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.sourcehub.chain.AcpCommands;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the documents that one transaction creates, and registers them just before it commits.
 * So no document is ever stored without its owner, and a discarded transaction costs no fee. A
 * registration without a document is harmless, because its owner can create the document again. For
 * one thread.
 */
final class NewDocuments {
  private static final int DOCUMENTS_MAX = 10_000;

  private final Chain chain;
  private final Transaction transaction;
  private final SequencedMap<Document, Creation> pending = new LinkedHashMap<>();

  private record Document(ResourceId resource, DocId docId) {}

  private record Creation(CollectionVersion collection, Principal creator, String token) {}

  NewDocuments(Chain chain, Transaction transaction) {
    this.chain = chain;
    this.transaction = transaction;
  }

  /** Returns the error for a document that has another owner. */
  static DefraException alreadyRegistered(ResourceId resource, DocId docId) {
    return PolicyFault.OPERATION_FORBIDDEN.of(
        "register object failed: object already registered",
        "policy",
        resource.policyId(),
        "resource",
        resource.name(),
        "id",
        docId.text());
  }

  /** Returns the DID of a document's creator; {@code null} if no registration is pending. */
  @Nullable String creator(ResourceId resource, DocId docId) {
    if (pending.isEmpty()) {
      return null;
    }
    var document = new Document(resource, docId);
    Creation creation = pending.get(document);
    return creation == null || isUndone(document) ? null : creation.creator.did();
  }

  /** Adds a document that is not registered. */
  void add(ResourceId resource, CollectionVersion collection, DocId docId, Principal creator) {
    String token = chain.commands().chainToken(creator.token(), creator.did());
    if (pending.size() >= DOCUMENTS_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE,
          "too many protected documents for one transaction with SourceHub",
          "Max",
          DOCUMENTS_MAX);
    }
    transaction.waiting(); // the commit will wait, which an event loop must not do
    new SeenRights(transaction.local(), resource).put(docId, ObjectRights.ownedBy(creator.did()));
    pending.put(new Document(resource, docId), new Creation(collection, creator, token));
  }

  /** Returns when the chain has confirmed all registrations. It may be repeated after a failure. */
  void register() {
    pending.keySet().removeIf(this::isUndone);
    while (!pending.isEmpty()) {
      List<AcpCommands.Registration> registrations = new ArrayList<>();
      pending.forEach((document, creation) ->
          registrations.add(
              new AcpCommands.Registration(
                  document.resource.policyId(),
                  document.resource.object(chain.objectId(document.docId)),
                  creation.token)));
      try {
        chain.commands().register(registrations, transaction::waiting);
        pending.clear();
      } catch (DefraException failure) {
        if (failure.code().category().isRetryable() || !removeRegistered()) {
          var first = pending.firstEntry();
          throw failed(first.getKey(), first.getValue(), failure);
        }
      }
    }
  }

  /**
   * Removes the documents that an earlier or concurrent attempt has registered for their creators,
   * and returns whether there were any.
   */
  private boolean removeRegistered() {
    long now = System.nanoTime();
    return pending
        .entrySet()
        .removeIf(entry -> {
          Document document = entry.getKey();
          ObjectRights rights =
              chain
                  .views()
                  .newerThan(document.resource, now, transaction::waiting)
                  .find(chain.objectId(document.docId));
          if (rights != null && !rights.owner().equals(entry.getValue().creator.did())) {
            throw failed(
                document, entry.getValue(), alreadyRegistered(document.resource, document.docId));
          }
          return rights != null;
        });
  }

  /** Returns whether a failed request has taken a document out of the transaction again. */
  private boolean isUndone(Document document) {
    return new SeenRights(transaction.local(), document.resource).digest(document.docId) == null;
  }

  private static DefraException failed(Document document, Creation creation, DefraException cause) {
    return AccessRequests.registrationFailed(
        Objects.requireNonNull(creation.collection.policy()),
        creation.creator,
        document.docId,
        cause);
  }
}
