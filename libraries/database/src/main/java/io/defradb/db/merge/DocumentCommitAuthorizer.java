package io.defradb.db.merge;

import io.defradb.acp.DocumentAccess;
import io.defradb.acp.DocumentAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.crdt.Delta;
import io.defradb.db.CommitAuthorizer;
import io.defradb.db.Transaction;
import io.defradb.document.DocId;
import io.defradb.schema.CollectionVersion;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether the signer of a commit received from a peer may update or delete a document that
 * is under access control. An unsigned commit counts as made by the peer that delivers it.
 * Documents that everyone may change, and documents that are not registered on this node, accept
 * all commits. With external access control, a new document also accepts the commits of its first
 * signer, who is a node and not the owner. For one transaction.
 */
final class DocumentCommitAuthorizer implements CommitAuthorizer {
  private final DocumentAccess access;
  private final Transaction transaction;
  private final RightsGuard.Check check;
  private final Map<DocId, Boolean> trusted = new HashMap<>();
  private final Map<DocId, Optional<String>> firstSigners = new HashMap<>();
  private final String self;
  private final Principal assumedAuthor;
  private final @Nullable DocId fetched;
  private final Set<Change> open = new HashSet<>();
  private boolean isAsked;

  private record Change(DocId docId, Permission permission) {}

  /**
   * Creates the authorizer for one request.
   *
   * @param self this node's DID, whose commits are always accepted; empty if it has none
   */
  DocumentCommitAuthorizer(
      Transaction transaction, String self, MergeRequest request, RightsGuard.Check check) {
    boolean isForOwner = request.assumedAuthor().isTrusted();
    this.access = transaction.access();
    this.transaction = transaction;
    this.check = check;
    this.self = self;
    this.assumedAuthor = isForOwner ? Principal.ANONYMOUS : request.assumedAuthor();
    this.fetched = isForOwner ? request.docId() : null;
  }

  /** Returns whether any commit had to be checked. */
  boolean isAsked() {
    return isAsked;
  }

  @Override
  public boolean admits(
      CollectionVersion owner, Delta.Composite commit, Supplier<@Nullable String> signer) {
    isAsked = true;
    var change =
        new Change(commit.docId(), commit.isDelete() ? Permission.DELETE : Permission.UPDATE);
    if (trusted.computeIfAbsent(commit.docId(), docId -> check.isTrusted(transaction, owner, docId))
        || commit.docId().equals(fetched)
        || isFirstSigner(owner, commit.docId(), signer)
        || open.contains(change)) {
      return true;
    }
    if (isAllowed(Principal.ANONYMOUS, change, owner)) {
      open.add(change);
      return true;
    }
    String did = signer.get();
    return isOwn(did)
        || isAllowed(did == null ? assumedAuthor : new Principal(did), change, owner)
        || check.admitsSigner(transaction, owner, commit.docId(), did);
  }

  @Override
  public boolean admitsField(
      CollectionVersion owner, DocId docId, String field, @Nullable String signer) {
    Principal author = signer == null ? assumedAuthor : new Principal(signer);
    return docId.equals(fetched)
        || isOwn(signer)
        || isFirstSigner(owner, docId, () -> signer)
        || access.owner(owner, docId) == null
        || (owner.fieldPolicies().containsKey(field)
            && transaction.fields(author).mayUpdate(owner, docId, field))
        || check.admitsFields(transaction, owner, docId, signer);
  }

  /** Relies on the order of a merge, which checks parents before their children. */
  private boolean isFirstSigner(
      CollectionVersion owner, DocId docId, Supplier<@Nullable String> signer) {
    if (!access.isExternal() || transaction.commits().tip(owner, docId).isPresent()) {
      return false;
    }
    Optional<String> did = Optional.ofNullable(signer.get());
    return firstSigners.computeIfAbsent(docId, first -> did).equals(did);
  }

  private boolean isAllowed(Principal principal, Change change, CollectionVersion owner) {
    return access.isAllowed(principal, change.permission, owner, change.docId);
  }

  @Override
  public boolean isOwn(@Nullable String signer) {
    return signer != null && signer.equals(self);
  }
}
