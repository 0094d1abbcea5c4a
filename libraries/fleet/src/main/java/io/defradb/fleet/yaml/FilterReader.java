package io.defradb.fleet.yaml;

import com.fasterxml.jackson.databind.node.TextNode;
import io.defradb.document.FieldKind;
import io.defradb.fleet.description.FilterTemplate;
import io.defradb.fleet.description.Operand;
import io.defradb.schema.RelationSides;
import io.defradb.schema.SchemaFieldKind;
import io.defradb.schema.draft.CollectionDraft;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts the filter of a flow into a template whose values have the types of their fields. */
final class FilterReader {
  private static final Set<String> CONNECTIVES = Set.of("_and", "_or", "_not");
  private static final Pattern JSON_LITERAL =
      Pattern.compile("true|false|-?(0|[1-9]\\d*)(\\.\\d+)?");

  private final String type;
  private final Map<String, FieldKind> kinds;
  private final List<String> pieces = new ArrayList<>();
  private final List<Operand> operands = new ArrayList<>();
  private final StringBuilder json = new StringBuilder();

  private FilterReader(CollectionDraft draft) {
    type = draft.name();
    kinds = kinds(draft);
  }

  /** Returns the kinds of the fields that store values. */
  static Map<String, FieldKind> kinds(CollectionDraft draft) {
    Map<String, FieldKind> kinds = new TreeMap<>();
    for (CollectionDraft.Field field : draft.fields()) {
      if (field.kind() instanceof SchemaFieldKind.Scalar scalar) {
        boolean isDecimal = draft.identity().decimals().contains(field.name());
        kinds.put(field.name(), isDecimal ? FieldKind.DECIMAL : scalar.kind());
      } else if (!field.kind().isArray()) {
        kinds.put(RelationSides.keyName(field.name()), FieldKind.ID);
      }
    }
    return kinds;
  }

  static FilterTemplate read(YamlValue filter, CollectionDraft type) {
    if (filter.isEmpty()) {
      throw filter.error("the filter is empty: remove it to select all documents");
    }
    boolean isMap = filter.entries() != null;
    var reader = new FilterReader(type);
    reader.write(isMap ? filter : FilterExpression.parse(filter), null, false);
    reader.pieces.add(reader.json.toString());
    return new FilterTemplate(
        isMap ? filter.json().toString() : filter.text().strip(), reader.pieces, reader.operands);
  }

  /** Appends a part of the filter; {@code kind} is null outside the conditions of a field. */
  private void write(YamlValue value, @Nullable FieldKind kind, boolean isPattern) {
    String separator = "";
    if (value.items() != null) {
      json.append('[');
      for (YamlValue item : value.list()) {
        json.append(separator);
        write(item, kind, isPattern);
        separator = ",";
      }
      json.append(']');
    } else if (value.entries() != null) {
      json.append('{');
      for (Map.Entry<String, YamlValue> entry : value.map().entrySet()) {
        String key = entry.getKey();
        if (key.contains("${")) {
          throw value.error("invalid filter: placeholders are allowed in values only");
        }
        json.append(separator).append(TextNode.valueOf(key)).append(':');
        write(
            entry.getValue(),
            kind != null || CONNECTIVES.contains(key) ? kind : kind(key, entry.getValue()),
            key.matches("_n?i?like"));
        separator = ",";
      }
      json.append('}');
    } else if (kind == null) {
      throw value.error("invalid filter: expected a condition, such as {site: {_eq: north}}");
    } else {
      writeScalar(value, kind, isPattern);
    }
  }

  private FieldKind kind(String field, YamlValue condition) {
    condition.requireKnown("field of " + type, field, kinds.keySet());
    if (condition.entries() == null) {
      throw condition.error(
          "invalid filter: " + field + " needs an operator, such as {_eq: north}");
    }
    FieldKind kind = Objects.requireNonNull(kinds.get(field));
    return Objects.requireNonNullElse(kind.element(), kind);
  }

  private void writeScalar(YamlValue value, FieldKind kind, boolean isPattern) {
    if (value.isEmpty()) {
      json.append("null");
    } else if (kind == FieldKind.JSON
        && value.isPlain()
        && JSON_LITERAL.matcher(value.text()).matches()) {
      json.append(value.text());
    } else {
      boolean isText = isPattern && kind == FieldKind.DECIMAL;
      var operand = new Operand(value.text(), isText ? FieldKind.STRING : kind, isPattern);
      String constant = value.check(operand::sample);
      if (operand.isVariable()) {
        pieces.add(json.toString());
        operands.add(operand);
        json.setLength(0);
      } else {
        json.append(constant);
      }
    }
  }
}
