package io.defradb.db.log;

import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Cid;

/**
 * Describes, in a change log entry, two concurrent commits that wrote the same field of a document:
 * which one won, and the value that was lost.
 *
 * @param field empty: written by an older version, which stored only the winner
 * @param isWon true: this entry's commit wrote the current value; false: the other one did
 * @param other the other commit
 * @param lost CBOR of the overwritten value; CBOR null: the field was cleared
 */
public record Conflict(String field, boolean isWon, Cid other, Bytes lost) {
  static final Bytes NOT_NOTED = Bytes.hex("f6");

  static Conflict ofWinner(Cid winner) {
    return new Conflict("", false, winner, NOT_NOTED);
  }
}
