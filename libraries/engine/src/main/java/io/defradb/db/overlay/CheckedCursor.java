package io.defradb.db.overlay;

import io.defradb.storage.Cursor;

/**
 * Wraps a key-value cursor and runs the transaction's cancellation check before each entry, so that
 * a long scan can be aborted.
 */
record CheckedCursor(Cursor source, Runnable check) implements Cursor {
  @Override
  public boolean next() {
    check.run();
    return source.next();
  }

  @Override
  public byte[] key() {
    return source.key();
  }

  @Override
  public byte[] value() {
    return source.value();
  }

  @Override
  public void close() {
    source.close();
  }
}
