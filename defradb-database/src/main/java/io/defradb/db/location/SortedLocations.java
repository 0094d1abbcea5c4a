package io.defradb.db.location;

import io.defradb.db.keys.BlockLocation;
import io.defradb.storage.SortedChanges;
import org.jspecify.annotations.Nullable;

/**
 * Prepares sorted entries of the block index (CID digest to change log position) for a bulk write
 * by prepending a marker with the last indexed sequence number.
 */
final class SortedLocations implements SortedChanges {
  private final SortedChanges locations;
  private final long lastSeq;
  private State state = State.BEFORE_END;

  private enum State {
    BEFORE_END,
    AT_END,
    AT_PLACES
  }

  SortedLocations(SortedChanges locations, long lastSeq) {
    this.locations = locations;
    this.lastSeq = lastSeq;
  }

  @Override
  public boolean next() {
    if (state == State.BEFORE_END) {
      state = State.AT_END;
      return true;
    }
    state = State.AT_PLACES;
    return locations.next();
  }

  @Override
  public byte[] key() {
    return state == State.AT_END ? BlockLocationIndex.END : locations.key();
  }

  @Override
  public byte @Nullable [] value() {
    return state == State.AT_END ? new BlockLocation(lastSeq, 0).encode() : locations.value();
  }

  @Override
  public void close() {
    locations.close();
  }
}
