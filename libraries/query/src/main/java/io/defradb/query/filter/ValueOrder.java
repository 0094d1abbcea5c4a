package io.defradb.query.filter;

import io.defradb.document.DateTimes;
import io.defradb.document.DecimalStrings;
import io.defradb.document.FieldKind;
import io.defradb.document.Value;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The comparator of field values that queries use for sorting, range comparisons and equality. The
 * order is null first, false before true, numbers across their types, strings by their UTF-8 bytes.
 * Values of different types occur only in JSON; they sort as booleans, numbers, strings, lists,
 * objects, so that every sort is deterministic.
 */
public final class ValueOrder implements Comparator<Value> {
  /** Compares strings by their UTF-8 bytes. */
  public static final ValueOrder PLAIN = new ValueOrder(FieldKind.STRING);

  /** Compares strings as DateTimes, by instant. */
  public static final ValueOrder DATE_TIME = new ValueOrder(FieldKind.DATE_TIME);

  private static final ValueOrder DECIMAL = new ValueOrder(FieldKind.DECIMAL);

  private static final int BEFORE = -1;

  private final FieldKind textKind;

  private ValueOrder(FieldKind textKind) {
    this.textKind = textKind;
  }

  public static ValueOrder of(FieldKind kind) {
    return kind == FieldKind.DATE_TIME ? DATE_TIME : kind == FieldKind.DECIMAL ? DECIMAL : PLAIN;
  }

  /**
   * Returns a form of a value that {@link #ofKeys} compares faster. Equal decimals have equal keys.
   */
  public Value key(Value value) {
    return textKind == FieldKind.DECIMAL ? DecimalStrings.sortKey(value) : value;
  }

  /** Returns the order of the results of {@link #key}. */
  public ValueOrder ofKeys() {
    return textKind == FieldKind.DECIMAL ? PLAIN : this;
  }

  @Override
  public int compare(Value a, Value b) {
    int rankA = rank(a);
    int rankB = rank(b);
    if (rankA != rankB) {
      return Integer.compare(rankA, rankB);
    }
    return switch (a.type()) {
      case NULL -> 0;
      case BOOL -> Boolean.compare(((Value.Bool) a).value(), ((Value.Bool) b).value());
      case INT, FLOAT64, FLOAT32 -> compareNumbers(a, b);
      case TEXT -> compareTexts(((Value.Text) a).value(), ((Value.Text) b).value());
      case LIST -> compareLists(((Value.Items) a).values(), ((Value.Items) b).values());
      case MAP -> compareMaps((Value.Fields) a, (Value.Fields) b);
    };
  }

  /** Returns whether a filter treats both values as equal. */
  public boolean areEqual(Value a, Value b) {
    return compare(a, b) == 0;
  }

  private static int rank(Value value) {
    return switch (value.type()) {
      case NULL -> 0;
      case BOOL -> 1;
      case INT, FLOAT64, FLOAT32 -> 2;
      case TEXT -> 3;
      case LIST -> 4;
      case MAP -> 5;
    };
  }

  private static int compareNumbers(Value a, Value b) {
    if (a instanceof Value.Int x && b instanceof Value.Int y) {
      return Long.compare(x.value(), y.value());
    }
    if (a instanceof Value.Float32 || b instanceof Value.Float32) {
      // Compare in single precision: a literal 1.1 must equal a stored single-precision 1.1.
      return Float.compare(
          positiveZero((float) Numbers.toDouble(a)), positiveZero((float) Numbers.toDouble(b)));
    }
    return Double.compare(Numbers.toDouble(a) + 0.0, Numbers.toDouble(b) + 0.0);
  }

  private static float positiveZero(float number) {
    return number + 0.0f;
  }

  private int compareTexts(String a, String b) {
    if (textKind == FieldKind.DECIMAL) {
      return compareUtf8(DecimalStrings.sortKey(a), DecimalStrings.sortKey(b));
    }
    return textKind == FieldKind.DATE_TIME ? DateTimes.compare(a, b) : compareUtf8(a, b);
  }

  /** Compares by UTF-8 bytes. This differs from the UTF-16 order only above the surrogates. */
  public static int compareUtf8(String a, String b) {
    int shorter = Math.min(a.length(), b.length());
    for (int i = 0; i < shorter; i++) {
      char x = a.charAt(i);
      char y = b.charAt(i);
      if (x != y) {
        boolean isSurrogateX = Character.isSurrogate(x);
        if (isSurrogateX == Character.isSurrogate(y)) {
          return Character.compare(x, y);
        }
        return isSurrogateX ? 1 : BEFORE;
      }
    }
    return Integer.compare(a.length(), b.length());
  }

  private int compareLists(List<Value> a, List<Value> b) {
    int shorter = Math.min(a.size(), b.size());
    for (int i = 0; i < shorter; i++) {
      int order = compare(a.get(i), b.get(i));
      if (order != 0) {
        return order;
      }
    }
    return Integer.compare(a.size(), b.size());
  }

  private int compareMaps(Value.Fields a, Value.Fields b) {
    Iterator<Map.Entry<String, Value>> others = b.values().entrySet().iterator();
    for (Map.Entry<String, Value> member : a.values().entrySet()) {
      if (!others.hasNext()) {
        return 1;
      }
      Map.Entry<String, Value> other = others.next();
      int order = compareUtf8(member.getKey(), other.getKey());
      if (order == 0) {
        order = compare(member.getValue(), other.getValue());
      }
      if (order != 0) {
        return order;
      }
    }
    return others.hasNext() ? BEFORE : 0;
  }
}
