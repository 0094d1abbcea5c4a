package io.defradb.db.log;

/** The form of a packed block. Its ordinal is sent in one byte with the flags below. */
enum BlockKind {
  /** The bytes as they are, for a block that no other form reproduces exactly. */
  RAW,
  SIGNATURE,
  REGISTER,
  COUNTER,
  COMPOSITE,
  COLLECTION;

  static final int MASK = 0x07;
  static final int SIGNED = 0x08;
  static final int ENCRYPTED = 0x10;

  /** The block belongs to another document than the one before it, so its DocID follows. */
  static final int NEW_DOCUMENT = 0x20;
}
