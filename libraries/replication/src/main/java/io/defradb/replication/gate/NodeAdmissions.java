package io.defradb.replication.gate;

import io.defradb.crdt.Delta;
import io.defradb.dag.Block;
import io.defradb.dag.BlockCodec;
import io.defradb.dag.DagLink;
import io.defradb.db.CommitAdmission;
import io.defradb.db.Database;
import io.defradb.db.OfferedCommit;
import io.defradb.db.OfferedCommits;
import io.defradb.db.Transaction;
import io.defradb.db.WriteFilter;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.db.log.Origin;
import io.defradb.db.merge.MergeRequest;
import io.defradb.db.merge.PeerAdmissions;
import io.defradb.db.merge.PolicyAdmission;
import io.defradb.db.merge.Rejections;
import io.defradb.db.merge.SenderRights;
import io.defradb.document.DocId;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Cid;
import io.defradb.replication.Sharing;
import io.defradb.replication.gate.scope.Scopes;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.KeyedCreation;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Admits a peer's commits if they pass this node's {@link Admission} and the policies of their
 * documents.
 *
 * @param current returns the admission that applies now
 * @param did this node's identity; empty if it has none
 */
public record NodeAdmissions(
    Database database, Supplier<Admission> current, Scopes scopes, PeerId self, String did)
    implements PeerAdmissions {

  @Override
  public boolean admitsSender(String peerId, CollectionVersion collection) {
    return current.get().admitsSender(PeerId.parse(peerId), collection);
  }

  @Override
  public Session begin(Transaction transaction, String peerId, Rejections rejections) {
    return new PeerSession(transaction, PeerId.parse(peerId), rejections);
  }

  /** Caches the decisions, because the commits of a transaction usually have the same author. */
  private final class PeerSession implements Session {
    private final Admission admission = current.get();
    private final Transaction transaction;
    private final PeerId peer;
    private final Rejections rejections;
    private final boolean checksSigners;
    private final boolean filtersWrites;
    private final Set<List<String>> admitted = new HashSet<>();
    private final Map<List<Object>, Optional<WriteFilter>> written = new HashMap<>();

    PeerSession(Transaction transaction, PeerId peer, Rejections rejections) {
      this.transaction = transaction;
      this.peer = peer;
      this.rejections = rejections;
      this.checksSigners = admission.checksSigners(peer);
      this.filtersWrites = admission.filtersWrites(peer);
    }

    @Override
    public CommitAdmission admit(
        MergeRequest request, CollectionVersion collection, SenderRights rights) {
      requireSender(collection);
      if (lacksRights(collection, request.docId())) {
        throw rejections.ofSender(collection);
      }
      return new PolicyAdmission(transaction, did, request, rights) {
        @Override
        public void requireStorable(OfferedCommits commits) {
          uncovered(commits, collection).forEach(PeerSession.this::requireAuthor);
          super.requireStorable(commits);
        }

        @Override
        public void requireApplicable(OfferedCommits commits) {
          uncovered(commits, collection).forEach(PeerSession.this::requireAuthor);
          super.requireApplicable(commits);
          Optional<OfferedCommit> outside =
              filtersWrites
                  ? commits.findOutsideFilter(request.cid(), PeerSession.this::filter)
                  : Optional.empty();
          if (outside.isPresent() && !isInFiltersOfSigners(commits, request.cid())) {
            throw rejections.ofFilter(request, outside.get());
          }
        }
      };
    }

    /**
     * Returns whether a protected document would arrive without an owner, so that no user could
     * read it. A peer that only returns commits cannot state rights.
     */
    private boolean lacksRights(CollectionVersion collection, @Nullable DocId docId) {
      return collection.policy() != null
          && docId != null
          && admission.onlyReturns(peer, collection)
          && transaction.access().owner(collection, docId) == null
          && transaction.commits().tip(collection, docId).isEmpty();
    }

    /** Returns the commits that their own authors must justify. */
    private List<? extends OfferedCommit> uncovered(
        OfferedCommits commits, CollectionVersion collection) {
      return admission.onlyReturns(peer, collection) ? withoutBeginnings(commits) : commits.list();
    }

    /**
     * Returns whether the commits pass the filters if the beginning of a new document counts as the
     * work of the signer above it. A device can then return a document that has left its own flow.
     */
    private boolean isInFiltersOfSigners(OfferedCommits commits, Cid tip) {
      List<? extends OfferedCommit> above = withoutBeginnings(commits);
      if (above.isEmpty()
          || above.size() == commits.list().size()
          || above.stream().anyMatch(commit -> commit.author() == null)) {
        return false;
      }
      String creator = above.getFirst().author();
      return commits
          .findOutsideFilter(
              tip,
              (collection, origin, signer) ->
                  filter(collection, origin, origin == null && signer == null ? creator : signer))
          .isEmpty();
    }

    /** Omits the commits that begin a new document below another commit. */
    private List<? extends OfferedCommit> withoutBeginnings(OfferedCommits commits) {
      Set<Cid> parents = new HashSet<>();
      commits.list().forEach(commit -> parents.addAll(commit.block().heads()));
      return commits.list().stream()
          .filter(commit ->
              !beginsNewDocument(commit)
                  || !parents.contains(BlockCodec.cid(BlockCodec.encode(commit.block()))))
          .toList();
    }

    /** Returns whether a commit has only the key of a new document, or its initial counters. */
    private boolean beginsNewDocument(OfferedCommit commit) {
      Block block = commit.block();
      CollectionVersion collection = commit.collection();
      return block.signature() == null
          && block.delta() instanceof Delta.Composite delta
          && transaction.commits().tip(collection, delta.docId()).isEmpty()
          && KeyedCreation.mayBegin(
              collection,
              delta.priority(),
              false,
              block.links().stream().map(DagLink::name).toList());
    }

    private void requireSender(CollectionVersion collection) {
      if (admitted.add(List.of(collection.versionId()))
          && !admission.admitsSender(peer, collection)) {
        throw rejections.ofSender(collection);
      }
    }

    private void requireAuthor(OfferedCommit commit) {
      CollectionVersion collection = commit.collection();
      requireSender(collection);
      if (checksSigners) {
        String author = Objects.requireNonNullElse(commit.author(), "");
        if (admitted.add(List.of(collection.versionId(), author))
            && !admission.admitsSigner(peer, collection, author)) {
          throw rejections.ofAuthor(commit);
        }
      }
    }

    private Optional<WriteFilter> filter(
        CollectionVersion collection, @Nullable Origin origin, @Nullable String signer) {
      if (origin == null && signer == null && admission.onlyReturns(peer, collection)) {
        return Optional.empty(); // only the beginning of a new document comes this far
      }
      PeerId from =
          origin instanceof Origin.Remote remote
              ? PeerId.parse(remote.peerId())
              : origin == null ? peer : self;
      String author = Objects.requireNonNullElse(signer, "");
      return written.computeIfAbsent(
          List.of(from, collection.versionId(), author),
          _ -> compile(collection, admission.writtenFilter(from, collection, author)));
    }

    /** Returns a filter that no document matches while the author's does not fit the collection. */
    private Optional<WriteFilter> compile(CollectionVersion collection, Optional<String> json) {
      if (json.filter(Sharing.UNFILTERED::equals).isPresent()) {
        return Optional.empty();
      }
      var test = json.flatMap(filter -> scopes.test(collection, filter, transaction.catalog()));
      return Optional.of(
          new WriteFilter(
              json.orElse(""),
              test.map(DocumentFilter.Test::predicate).orElse(values -> false),
              docId -> json.filter(filter -> hasMatched(collection, filter, docId)).isPresent()));
    }

    /** Reads a snapshot of its own, because the transaction may already show the offered values. */
    private boolean hasMatched(CollectionVersion collection, String filter, DocId docId) {
      return database.read(
          stored -> scopes.matching(stored, collection, filter).lastSharedSeq(docId) > 0);
    }
  }
}
