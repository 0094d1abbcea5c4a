package io.defradb.fleet.description;

import io.defradb.replication.Sharing;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * A GraphQL filter as JSON, with gaps for the values that depend on a member.
 *
 * @param source the filter as plans show it; empty for all documents
 * @param pieces the JSON before, between and after the operands
 */
public record FilterTemplate(String source, List<String> pieces, List<Operand> operands) {
  /** Selects all documents. */
  public static final FilterTemplate ALL =
      new FilterTemplate("", List.of(Sharing.UNFILTERED), List.of());

  /** Copies the lists. */
  public FilterTemplate {
    pieces = List.copyOf(pieces);
    operands = List.copyOf(operands);
    if (pieces.size() != operands.size() + 1) {
      throw new IllegalArgumentException("every operand is between two pieces");
    }
  }

  /** Returns the filter with sample values, for validation. */
  public String sample() {
    return fill(Operand::sample);
  }

  /** Returns the filter of a member. Throws if a label is missing or does not fit its field. */
  public String json(String memberName, Map<String, String> labels) {
    return fill(operand -> operand.json(memberName, labels));
  }

  private String fill(Function<Operand, String> values) {
    var json = new StringBuilder(pieces.get(0));
    for (int i = 0; i < operands.size(); i++) {
      json.append(values.apply(operands.get(i))).append(pieces.get(i + 1));
    }
    return json.toString();
  }
}
