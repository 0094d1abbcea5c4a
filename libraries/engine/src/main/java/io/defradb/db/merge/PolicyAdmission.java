package io.defradb.db.merge;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.db.CommitAdmission;
import io.defradb.db.OfferedCommit;
import io.defradb.db.OfferedCommits;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Admits the commits of a peer by the policies of their documents: the signer must be allowed to
 * update or delete the document. An unsigned commit counts as made by the peer that delivers it.
 * Documents that everyone may change, and documents that are not registered on this node, accept
 * all commits. With external access control, a new document also accepts the commits of its first
 * signer, who is a node and not the owner. For one request in one transaction.
 */
public class PolicyAdmission implements CommitAdmission {
  private final Transaction transaction;
  private final DocumentAccess access;
  private final SenderRights sender;
  private final String self;
  private final Principal assumedAuthor;

  /** The document that its owner fetches, so that no permission is checked. */
  private final @Nullable DocId fetched;

  private final Map<DocId, Boolean> trusted = new HashMap<>();
  private final Map<DocId, Optional<String>> firstSigners = new HashMap<>();
  private final Set<Change> openToEveryone = new HashSet<>();

  private record Change(DocId docId, Permission permission) {}

  /**
   * Creates the admission.
   *
   * @param self this node's DID, whose commits are always accepted; empty if it has none
   */
  public PolicyAdmission(
      Transaction transaction, String self, MergeRequest request, SenderRights sender) {
    boolean isForOwner = request.assumedAuthor().isTrusted();
    this.transaction = transaction;
    this.access = transaction.access();
    this.sender = sender;
    this.self = self;
    this.assumedAuthor = isForOwner ? Principal.ANONYMOUS : request.assumedAuthor();
    this.fetched = isForOwner ? request.docId() : null;
  }

  @Override
  public boolean isAuthorized(OfferedCommit commit) {
    var delta = (Delta.Composite) commit.block().delta();
    DocId docId = delta.docId();
    Boolean isTrusted = trusted.get(docId);
    if (isTrusted == null) {
      sender.store(transaction, commit, docId);
      isTrusted = sender.isTrusted(transaction, commit.collection(), docId);
      trusted.put(docId, isTrusted);
    }
    var change = new Change(docId, delta.isDelete() ? Permission.DELETE : Permission.UPDATE);
    return docId.equals(fetched)
        || ((isTrusted || mayChange(commit, change))
            && commit.protectedFields().stream()
                .allMatch(field -> mayChangeField(commit, docId, field)));
  }

  private boolean mayChange(OfferedCommit commit, Change change) {
    if (isFirstSigner(commit, change.docId) || openToEveryone.contains(change)) {
      return true;
    }
    if (access.isAllowed(
        Principal.ANONYMOUS, change.permission, commit.collection(), change.docId)) {
      openToEveryone.add(change);
      return true;
    }
    return isOwn(commit)
        || access.isAllowed(author(commit), change.permission, commit.collection(), change.docId)
        || sender.vouchesFor(transaction, commit, change.docId);
  }

  private boolean mayChangeField(OfferedCommit commit, DocId docId, String field) {
    CollectionVersion collection = commit.collection();
    return isOwn(commit)
        || isFirstSigner(commit, docId)
        || access.owner(collection, docId) == null
        || (collection.fieldPolicies().containsKey(field)
            && transaction.fields(author(commit)).mayUpdate(collection, docId, field))
        || sender.vouchesForFields(transaction, commit, docId);
  }

  private Principal author(OfferedCommit commit) {
    String signer = commit.signer();
    return signer == null ? assumedAuthor : new Principal(signer);
  }

  /** Relies on the order of a merge, which checks parents before their children. */
  private boolean isFirstSigner(OfferedCommit commit, DocId docId) {
    if (!access.isExternal() || transaction.commits().tip(commit.collection(), docId).isPresent()) {
      return false;
    }
    Optional<String> did = Optional.ofNullable(commit.signer());
    return firstSigners.computeIfAbsent(docId, first -> did).equals(did);
  }

  @Override
  public boolean isOwn(OfferedCommit commit) {
    return self.equals(commit.signer());
  }

  /** Stores the rights at once, because the sender may be gone when the keys arrive. */
  @Override
  public void requireStorable(OfferedCommits commits) {
    Set<DocId> documents = new HashSet<>();
    for (OfferedCommit commit : commits.list()) {
      if (commit.collection().policy() != null
          && commit.block().delta() instanceof Delta.Composite delta
          && documents.add(delta.docId())) {
        sender.storeForWaiting(transaction, commit, delta.docId());
      }
    }
  }

  @Override
  public void requireApplicable(OfferedCommits commits) {
    commits.requireRoom();
  }
}
