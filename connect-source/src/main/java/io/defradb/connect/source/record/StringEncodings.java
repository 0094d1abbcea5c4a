package io.defradb.connect.source.record;

import io.defradb.connect.source.settings.EventFormat;
import io.defradb.connect.source.settings.FieldMask;
import io.defradb.document.FieldKind;
import java.util.StringJoiner;

/**
 * Lists the fields whose strings differ from the node's, so that a consumer notices a changed
 * setting. Iceberg tables store the names of these encodings, so they must not change.
 */
final class StringEncodings {
  /** The parameter of the row's schema. It is always set. */
  static final String PARAMETER = "defradb.encodings";

  /** Four digits show another salt or algorithm, and are too few to confirm a guessed salt. */
  private static final int FINGERPRINT_DIGITS = 4;

  private StringEncodings() {}

  /** Returns a list such as {@code photo=base64,mail=asterisks:8}, or {@code none}. */
  static String of(CollectionDescription collection, EventFormat format) {
    StringJoiner list = new StringJoiner(",").setEmptyValue("none");
    collection
        .fields()
        .forEach((field, kind) -> {
          FieldMask mask = collection.mask(field, format.masks());
          if (mask != null) {
            list.add(field + "=" + name(mask));
          } else if (kind == FieldKind.BLOB && format.binary() == EventFormat.Binary.BASE64) {
            list.add(field + "=base64");
          } else if (kind == FieldKind.BLOB
              && format.binary() == EventFormat.Binary.BASE64_URL_SAFE) {
            list.add(field + "=base64-url-safe");
          }
        });
    return list.toString();
  }

  private static String name(FieldMask mask) {
    if (mask instanceof FieldMask.Asterisks asterisks) {
      return "asterisks:" + asterisks.length();
    }
    if (mask instanceof FieldMask.Truncation truncation) {
      return "truncated:" + truncation.length();
    }
    return "hash:" + mask.apply(PARAMETER).substring(0, FINGERPRINT_DIGITS);
  }
}
