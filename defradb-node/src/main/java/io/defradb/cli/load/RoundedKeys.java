package io.defradb.cli.load;

import io.defradb.cli.command.CommandException;
import io.defradb.document.Value;
import io.defradb.file.DiskMap;
import java.io.Closeable;
import java.io.IOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Rejects a row that is new only because a program has rounded the values that identify it. */
final class RoundedKeys implements Closeable {
  private final Target target;

  /** The identifying fields; empty if the file has no value in them that could be rounded. */
  private final List<String> fields;

  /** Maps each rounded form of a stored key to its DocID. */
  private final DiskMap documents = new DiskMap(3, 0);

  RoundedKeys(FileSurvey.Result survey, List<String> match) throws IOException {
    this.target = survey.target();
    List<String> identifying = match.isEmpty() ? target.key() : match;
    this.fields = identifying.stream().anyMatch(survey::mayBeRounded) ? identifying : List.of();
  }

  boolean isPossible() {
    return !fields.isEmpty();
  }

  /** Adds a document that no row names exactly. */
  void addDocument(String docId, Function<String, Value> stored) throws IOException {
    for (Digest key : keys(stored, RoundedDigits.Rounding::ofStored)) {
      Digest id = Digest.ofDocId(docId);
      documents.put(key, 1, id.high(), id.low());
    }
  }

  /** Throws if a row without a document has the rounded key of one. */
  void requireNew(Draft row) throws IOException {
    for (Digest key : keys(row::value, RoundedDigits.Rounding::ofRow)) {
      long[] found = documents.get(key);
      if (found[0] > 0) {
        throw new CommandException(
            ("%s is that of the document %s with lost digits: restore the digits, or import the"
                    + " row as NDJSON if it is a new one")
                .formatted(String.join(" and ", fields), new Digest(found[1], found[2]).docId()));
      }
    }
  }

  private List<Digest> keys(
      Function<String, Value> values,
      BiFunction<RoundedDigits.Rounding, Value, @Nullable BigDecimal> number) {
    List<Digest> keys = new ArrayList<>();
    Function<String, Value> normalized = target.normalized(values);
    for (int i = 0; isPossible() && i < RoundedDigits.ROUNDINGS.size(); i++) {
      Map<String, Value> rounded = new HashMap<>();
      for (String field : fields) {
        BigDecimal part = number.apply(RoundedDigits.ROUNDINGS.get(i), values.apply(field));
        if (part != null) {
          rounded.put(field, new Value.Text(i + " " + part));
        }
      }
      if (!rounded.isEmpty()) {
        keys.add(Digest.of(fields, it -> rounded.getOrDefault(it, normalized.apply(it))));
      }
    }
    return keys;
  }

  @Override
  public void close() throws IOException {
    documents.close();
  }
}
