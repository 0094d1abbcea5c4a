package io.defradb.http.endpoint.store;

/** The interface through which HTTP endpoints maintain the node's store. Thread-safe. */
public interface StoreControl {
  /**
   * The progress of a key rotation.
   *
   * @param state {@code encrypting}, {@code compacting} or {@code done}
   * @param values encrypted again since the rotation or the node started
   * @param obstacle why the last attempt has failed; empty if it has not
   */
  record Rotation(String state, boolean isOldKeyNeeded, long values, String obstacle) {}

  /** Begins a key rotation, unless one is unfinished. Throws UNSUPPORTED without encryption. */
  void rotateKey();

  /** Returns the progress of the latest rotation. Throws UNSUPPORTED without encryption. */
  Rotation rotation();
}
