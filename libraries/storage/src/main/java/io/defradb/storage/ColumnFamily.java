package io.defradb.storage;

import org.jspecify.annotations.Nullable;

/**
 * Describes a column family, a separate ordered key space of the key-value store: its name, ID,
 * access pattern and whether its values are encrypted.
 *
 * @param name must never change, because it names the stored data
 * @param id must never change, because encrypted values are bound to it; 1 to 255
 * @param access the usual access pattern
 * @param isSealed whether an encrypted store encrypts the values; false only if they reveal no more
 *     than the keys
 */
public record ColumnFamily(String name, int id, Access access, boolean isSealed) {
  /** An access pattern. */
  public enum Access {
    /** By whole key, so filters are useful. */
    POINT,
    /**
     * By keys that exist, so without filters. The entries can be computed from others, and older
     * stores lack the family.
     */
    DERIVED,
    /** Like POINT. The entries are only read until all are deleted, so no files are merged. */
    RETIRED,
    /** By range. */
    SCAN,
    /** By range. Each new key is the highest, and the user has already compressed the value. */
    LOG,
    /**
     * Like POINT, a few entries that every run writes. They matter only together with data in other
     * column families, so closing does not flush for them alone.
     */
    RUNS
  }

  public ColumnFamily(String name, int id, Access access) {
    this(name, id, access, true);
  }

  /** Written out, because the generated method is slow until the JVM has compiled it. */
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ColumnFamily that
        && id == that.id
        && name.equals(that.name)
        && access == that.access
        && isSealed == that.isSealed;
  }

  @Override
  public int hashCode() {
    return id;
  }

  /** Returns this column family with values that are not encrypted, even in an encrypted store. */
  public ColumnFamily unencrypted() {
    return new ColumnFamily(name, id, access, false);
  }
}
