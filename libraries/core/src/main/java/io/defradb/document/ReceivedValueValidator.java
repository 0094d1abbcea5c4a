package io.defradb.document;

import io.defradb.error.DefraException;
import io.defradb.multiformats.Bytes;

/**
 * Checks that a CBOR field value received from a peer fits the field's data type, and replaces it
 * with null otherwise. A peer's blocks can contain any bytes.
 */
public final class ReceivedValueValidator {
  private ReceivedValueValidator() {}

  /**
   * Returns the bytes unchanged, or those of null if a field of the kind cannot have this value.
   */
  public static Bytes orNull(FieldKind kind, Bytes cbor) {
    try {
      return isOf(kind, ValueCbor.decode(kind, cbor)) ? cbor : ValueCbor.NULL;
    } catch (DefraException malformed) {
      return ValueCbor.NULL;
    }
  }

  private static boolean isOf(FieldKind kind, Value value) {
    FieldKind element = kind.element();
    if (value.isNull() || kind == FieldKind.JSON) {
      return true;
    }
    if (element != null) {
      return value instanceof Value.Items items
          && items.values().stream().allMatch(item -> isOf(element, item));
    }
    return switch (value.type()) {
      case BOOL -> kind == FieldKind.BOOLEAN;
      case INT -> kind == FieldKind.INT || kind == FieldKind.FLOAT64 || kind == FieldKind.FLOAT32;
      case FLOAT64, FLOAT32 -> kind == FieldKind.FLOAT64 || kind == FieldKind.FLOAT32;
      case TEXT -> isOfText(kind, ((Value.Text) value).value());
      case NULL, LIST, MAP -> false;
    };
  }

  private static boolean isOfText(FieldKind kind, String text) {
    if (kind == FieldKind.DATE_TIME) {
      DateTimes.instant(text); // throws if the text is invalid
    }
    return switch (kind) {
      case ID, STRING, BLOB, DATE_TIME, DECIMAL -> true;
      default -> false;
    };
  }
}
