package io.defradb.acp;

import io.defradb.api.PublicApi;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.Set;

/**
 * The collections that a caller may read and write, by name. The policy of a collection applies in
 * addition. The right to write without the right to read allows only the creation of documents.
 */
@PublicApi
public interface CollectionRights {
  /** The name that stands for every collection. */
  String EVERY = "*";

  CollectionRights ALL =
      new CollectionRights() {
        @Override
        public boolean mayRead(String collection) {
          return true;
        }

        @Override
        public boolean mayWrite(String collection) {
          return true;
        }
      };

  /** Returns the rights to the collections with these names. */
  static CollectionRights of(Set<String> read, Set<String> write) {
    return read.equals(Set.of(EVERY)) && write.equals(read) ? ALL : new Listed(read, write);
  }

  boolean mayRead(String collection);

  boolean mayWrite(String collection);

  /** Returns whether other rights allow everything that these rights allow. */
  default boolean isWithin(CollectionRights other) {
    return other.mayRead(EVERY) && other.mayWrite(EVERY);
  }

  /** Throws MISSING_ROLE unless the caller may read the collection. */
  default void requireRead(String collection) {
    if (!mayRead(collection)) {
      throw missing("read", collection);
    }
  }

  /** Throws MISSING_ROLE unless the caller may write the collection. */
  default void requireWrite(String collection) {
    if (!mayWrite(collection)) {
      throw missing("write", collection);
    }
  }

  /**
   * Tells an observer that the caller reads commits or changes of all collections that it may read.
   */
  default void noteReadOfAll() {}

  /**
   * Tells an observer that a policy has denied something, although the response may have status
   * 200.
   */
  default void noteDenial() {}

  /** Tells an observer that a policy has denied a document that the caller has named. */
  default void noteDenial(String collection, String docId) {
    noteDenial();
  }

  private static DefraException missing(String verb, String collection) {
    return new DefraException(
        ErrorCode.MISSING_ROLE,
        "no role of the caller may " + verb + " the collection",
        "Collection",
        collection);
  }

  /** Rights to the collections with these names. */
  record Listed(Set<String> read, Set<String> write) implements CollectionRights {
    public Listed {
      read = Set.copyOf(read);
      write = Set.copyOf(write);
    }

    @Override
    public boolean mayRead(String collection) {
      return read.contains(EVERY) || read.contains(collection);
    }

    @Override
    public boolean mayWrite(String collection) {
      return write.contains(EVERY) || write.contains(collection);
    }

    @Override
    public boolean isWithin(CollectionRights other) {
      return read.stream().allMatch(other::mayRead) && write.stream().allMatch(other::mayWrite);
    }
  }
}
