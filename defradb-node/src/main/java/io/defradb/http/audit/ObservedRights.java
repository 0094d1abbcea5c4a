package io.defradb.http.audit;

import io.defradb.acp.CollectionRights;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Notes which collections a request reads and writes, and whether its roles deny one. */
final class ObservedRights implements CollectionRights {
  /** A request of the change feed can name collections that do not exist. */
  private static final int NAMES_MAX = 100;

  private static final int NAME_CHARACTERS_MAX = 256;

  final Set<String> read = ConcurrentHashMap.newKeySet();
  final Set<String> written = ConcurrentHashMap.newKeySet();

  /** The denied documents, each as its collection, a slash and its DocID. */
  final Set<String> denied = ConcurrentHashMap.newKeySet();

  volatile boolean isDenied;

  private final CollectionRights rights;

  ObservedRights(CollectionRights rights) {
    this.rights = rights;
  }

  @Override
  public boolean mayRead(String collection) {
    return rights.mayRead(collection);
  }

  @Override
  public boolean mayWrite(String collection) {
    return rights.mayWrite(collection);
  }

  @Override
  public boolean isWithin(CollectionRights other) {
    return rights.isWithin(other);
  }

  @Override
  public void requireRead(String collection) {
    note(read, collection, mayRead(collection));
    rights.requireRead(collection);
  }

  @Override
  public void requireWrite(String collection) {
    note(written, collection, mayWrite(collection));
    rights.requireWrite(collection);
  }

  @Override
  public void noteReadOfAll() {
    read.add(EVERY);
  }

  @Override
  public void noteDenial() {
    isDenied = true;
  }

  @Override
  public void noteDenial(String collection, String docId) {
    note(denied, collection + "/" + docId, false);
  }

  private void note(Set<String> names, String collection, boolean isAllowed) {
    if (!names.contains(collection)
        && names.size() < NAMES_MAX
        && collection.length() <= NAME_CHARACTERS_MAX) {
      names.add(collection);
    }
    if (!isAllowed) {
      isDenied = true;
    }
  }
}
