package io.defradb.db.location;

import io.defradb.db.keys.BlockLocation;
import io.defradb.storage.SortedChanges;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the entries that a bulk write adds to the block index, which maps CIDs to change log
 * entries. A marker with the last indexed sequence number precedes the sorted entries.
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
