package io.defradb.connect.iceberg.column;

import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.iceberg.PartitionSpec;
import org.apache.iceberg.Schema;

/** The partitioning of new tables, in the syntax of Iceberg's own sink. */
public final class Partitioning {
  public static final Partitioning NONE = new Partitioning(List.of());

  private static final Pattern COMMA_OUTSIDE_PARENTHESES = Pattern.compile(",(?![^(]*\\))");
  private static final Pattern TIME = Pattern.compile("(year|month|day|hour)s?\\((\\w+)\\)");
  private static final Pattern SIZED =
      Pattern.compile("(bucket|truncate)\\((\\w+),([1-9]\\d{0,8})\\)");

  private final List<Consumer<PartitionSpec.Builder>> fields;

  private Partitioning(List<Consumer<PartitionSpec.Builder>> fields) {
    this.fields = fields;
  }

  /**
   * Parses a list such as {@code state, day(born), bucket(_docID, 16)}.
   *
   * @throws IllegalArgumentException if an entry is invalid
   */
  public static Partitioning parse(String text) {
    return text.isBlank()
        ? NONE
        : new Partitioning(
            COMMA_OUTSIDE_PARENTHESES
                .splitAsStream(text.replaceAll("\\s", ""))
                .map(Partitioning::field)
                .toList());
  }

  private static Consumer<PartitionSpec.Builder> field(String text) {
    Matcher time = TIME.matcher(text);
    if (time.matches()) {
      String column = time.group(2);
      return switch (time.group(1)) {
        case "year" -> spec -> spec.year(column);
        case "month" -> spec -> spec.month(column);
        case "day" -> spec -> spec.day(column);
        default -> spec -> spec.hour(column);
      };
    }
    Matcher sized = SIZED.matcher(text);
    if (sized.matches()) {
      String column = sized.group(2);
      int size = Integer.parseInt(sized.group(3));
      return sized.group(1).equals("bucket")
          ? spec -> spec.bucket(column, size)
          : spec -> spec.truncate(column, size);
    }
    if (!text.matches("\\w+")) {
      throw new IllegalArgumentException(
          text
              + " is not a column, year(column), month(column), day(column), hour(column),"
              + " bucket(column, n) or truncate(column, n)");
    }
    return spec -> spec.identity(text);
  }

  /** Returns the specification for a table with these columns, or throws if they do not suit it. */
  public PartitionSpec specFor(Schema columns) {
    PartitionSpec.Builder spec = PartitionSpec.builderFor(columns);
    fields.forEach(field -> field.accept(spec));
    return spec.build();
  }
}
