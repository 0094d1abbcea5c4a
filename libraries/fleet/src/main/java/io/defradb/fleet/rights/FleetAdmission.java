package io.defradb.fleet.rights;

import io.defradb.fleet.description.Access;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.rights.Pairs.Pair;
import io.defradb.fleet.state.FleetRecords;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.replication.gate.Admission;
import io.defradb.schema.CollectionVersion;
import java.util.Optional;

/** Derives from the fleet's description which commits each peer may deliver. */
record FleetAdmission(FleetSharing sharing, FleetRecords records, MemberDirectory directory)
    implements Admission {
  @Override
  public boolean receives(PeerId peer, CollectionVersion collection) {
    return sharing
        .pair(peer)
        .filter(pair -> pair.isDescribed(collection) && receives(pair, collection))
        .isPresent();
  }

  @Override
  public boolean admitsSender(PeerId peer, CollectionVersion collection) {
    return receives(peer, collection) || onlyReturns(peer, collection);
  }

  /**
   * A device that only reads a collection, or has read it earlier, may have the last copy of what a
   * restored hub has lost. A hub that has missed descriptions cannot tell who has read it.
   */
  @Override
  public boolean onlyReturns(PeerId peer, CollectionVersion collection) {
    return sharing.pair(peer).filter(pair -> onlyReturns(pair, collection)).isPresent();
  }

  private boolean onlyReturns(Pair pair, CollectionVersion collection) {
    return pair.isHub(pair.self())
        && pair.isDescribed(collection)
        && pair.state().listed(pair.peer().peer()).isEmpty()
        && !receives(pair, collection)
        && (pair.access(pair.peer(), collection).readable().isPresent()
            || directory.hasMissedDescriptions(pair.state())
            || !directory.grantedFilters(pair.peer().peer(), collection.collectionId()).isEmpty());
  }

  @Override
  public boolean checksSigners(PeerId peer) {
    return true;
  }

  private static boolean receives(Pair pair, CollectionVersion collection) {
    boolean mayWrite = pair.isHub(pair.peer()) || pair.access(pair.peer(), collection).mayWrite();
    if (!mayWrite || pair.isHub(pair.self())) {
      return mayWrite;
    }
    // A device that only sends a collection fetches its own commits back after a restore.
    Access own = pair.access(pair.self(), collection);
    return own.readable().isPresent() || (pair.isHub(pair.peer()) && own.up().isPresent());
  }

  /**
   * Accepts what a hub delivers, since the hub has checked it. Users sign with identities of their
   * own, so a hub attributes an unknown signer to the delivering device. A device cannot do that:
   * its neighbour may be revoked, and the commit would then reach the hub as the device's own.
   */
  @Override
  public boolean admitsSigner(PeerId peer, CollectionVersion collection, String signer) {
    return sharing.pair(peer).filter(pair -> admitsSigner(pair, collection, signer)).isPresent();
  }

  private boolean admitsSigner(Pair pair, CollectionVersion collection, String signer) {
    if (pair.isHub(pair.peer())) {
      return true;
    }
    if (pair.state().revocations().rejectsSigner(signer)) {
      return false;
    }
    return directory
        .findAuthor(pair.state(), signer)
        .map(member -> pair.isHub(member) || pair.access(member, collection).mayWrite())
        .orElseGet(() ->
            (pair.isHub(pair.self()) && !onlyReturns(pair, collection))
                || pair.state().listed(pair.peer().peer()).isPresent());
  }

  @Override
  public boolean filtersWrites(PeerId peer) {
    return sharing
        .pair(peer)
        .map(pair -> pair.description().hasFilters() && !pair.isHub(pair.peer()))
        .orElse(true);
  }

  /** Returns the signer's filter, or the peer's if the signer is not a known member. */
  @Override
  public Optional<String> writtenFilter(PeerId peer, CollectionVersion collection, String signer) {
    FleetState state = records.state().orElse(null);
    Description description = state == null ? null : state.description().orElse(null);
    if (state == null || description == null) {
      return Optional.empty();
    }
    return directory
        .findAuthor(state, signer)
        .or(() -> peer.equals(state.self()) ? state.member() : directory.find(state, peer))
        .flatMap(author ->
            description.writable(author.role(), author.name(), author.labels(), collection.name()));
  }
}
