package io.defradb.graphql.parse;

import io.defradb.document.FieldKind;
import io.defradb.graphql.schema.Member;
import io.defradb.graphql.schema.TypeSystem;
import io.defradb.request.CommitSelect;
import io.defradb.request.Filter;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts the {@code filter} argument of a GraphQL request into a tree of conditions on document
 * fields and relations.
 */
final class FilterParser {
  private static final String DOC_ID = "_docID";
  private static final Filter EVERYTHING = new Filter.And(List.of());
  private static final Filter NOTHING = new Filter.Or(List.of());

  private final TypeSystem types;

  FilterParser(TypeSystem types) {
    this.types = types;
  }

  /**
   * Parses a filter on the documents of a collection.
   *
   * @param inputValue the filter; null for none
   * @param beside the selections of the documents, for {@code _alias}
   */
  @Nullable Filter parse(
      String collection, @Nullable InputValue inputValue, List<Selection> beside) {
    if (inputValue == null) {
      return null;
    }
    CompleteFilters.check(inputValue);
    return object(collection, inputValue, beside);
  }

  private Filter object(String collection, InputValue inputValue, List<Selection> beside) {
    requireObject(inputValue);
    var parts = new ArrayList<Filter>();
    for (Map.Entry<String, InputValue> member : inputValue.members().entrySet()) {
      Filter asked = member(collection, member.getKey(), member.getValue(), beside);
      if (asked instanceof Filter.And and && ConditionParser.isSeveral(member)) {
        parts.addAll(and.parts());
      } else {
        parts.add(asked);
      }
    }
    // Keep a written _and as an object of its own, because explanations show filters as written.
    boolean isAlone = parts.size() == 1 && !(parts.getFirst() instanceof Filter.And);
    return isAlone ? parts.getFirst() : new Filter.And(parts);
  }

  /**
   * Rejects other values, which are possible because conditions below {@code _alias} are untyped.
   */
  private static void requireObject(InputValue inputValue) {
    if (!inputValue.isObject()) {
      throw RequestErrors.of("a condition on documents or commits must be an object");
    }
  }

  private Filter member(
      String collection, String name, InputValue inputValue, List<Selection> beside) {
    return switch (name) {
      case "_and" -> new Filter.And(each(collection, inputValue, beside));
      case "_or" -> new Filter.Or(each(collection, inputValue, beside));
      case "_not" -> new Filter.Not(object(collection, inputValue, beside));
      case "_alias" -> aliases(collection, inputValue, beside);
      default -> field(collection, name, inputValue, beside);
    };
  }

  private List<Filter> each(String collection, InputValue list, List<Selection> beside) {
    return list.items().stream().map(it -> object(collection, it, beside)).toList();
  }

  private Filter field(
      String collection, String name, InputValue inputValue, List<Selection> beside) {
    Member member = types.members(collection).get(name);
    boolean isField = member != null || name.equals(DOC_ID); // not among the members
    if (!isField && isSelected(name, beside)) { // conditions below _alias are untyped
      return selected(collection, name, inputValue, beside);
    }
    CollectionVersion related = member == null ? null : member.related();
    if (related != null) {
      List<Selection> inside =
          selects(beside)
              .filter(it -> it.name().equals(name))
              .findFirst()
              .map(Select::selections)
              .orElse(List.of());
      return inputValue.isNull()
          ? new Filter.Not(new Filter.OnRelation(name, EVERYTHING))
          : new Filter.OnRelation(name, object(related.name(), inputValue, inside));
    }
    if (member instanceof Member.Scalar scalar && scalar.kind() == FieldKind.JSON) {
      return ConditionParser.json(name, List.of(), inputValue);
    }
    return new Filter.OnField(name, List.of(), ConditionParser.block(inputValue));
  }

  private static boolean isSelected(String alias, List<Selection> beside) {
    return beside.stream().anyMatch(it -> it.responseName().equals(alias));
  }

  private static Stream<Select> selects(List<Selection> selections) {
    return selections.stream().filter(Select.class::isInstance).map(Select.class::cast);
  }

  private Filter aliases(String collection, InputValue inputValue, List<Selection> beside) {
    requireObject(inputValue);
    var parts = new ArrayList<Filter>();
    inputValue
        .members()
        .forEach((name, condition) -> parts.add(alias(collection, name, condition, beside)));
    return parts.size() == 1 ? parts.getFirst() : new Filter.And(parts);
  }

  private Filter alias(
      String collection, String name, InputValue inputValue, List<Selection> beside) {
    return switch (name) {
      case "_and" -> new Filter.And(eachAlias(collection, inputValue, beside));
      case "_or" -> new Filter.Or(eachAlias(collection, inputValue, beside));
      case "_not" -> new Filter.Not(aliases(collection, inputValue, beside));
      default -> selected(collection, name, inputValue, beside);
    };
  }

  private List<Filter> eachAlias(String collection, InputValue list, List<Selection> beside) {
    return list.items().stream().map(it -> aliases(collection, it, beside)).toList();
  }

  /**
   * Parses a condition on a selection by its alias. It has the same form as under the field's name.
   */
  private Filter selected(
      String collection, String alias, InputValue inputValue, List<Selection> beside) {
    for (Selection selection : beside) {
      if (!selection.responseName().equals(alias)) {
        continue;
      }
      switch (selection) {
        case Select select -> {
          return inputValue.isNull()
              ? new Filter.Not(new Filter.OnRelation(select.name(), EVERYTHING, alias))
              : new Filter.OnRelation(
                  select.name(),
                  object(select.collection(), inputValue, select.selections()),
                  alias);
        }
        case CommitSelect commits -> {
          return new Filter.OnRelation(commits.kind().name(), ofCommits(inputValue), alias);
        }
        case Selection.Field(_, String name)
            when types.members(collection).get(name) instanceof Member.Scalar scalar
                && scalar.kind() == FieldKind.JSON -> {
          return ConditionParser.json(name, List.of(), inputValue);
        }
        default -> {}
      }
    }
    return new Filter.OnAlias(alias, ConditionParser.untyped(inputValue));
  }

  /** Parses conditions on the commits of a document, by field name or alias. */
  private static Filter ofCommits(InputValue inputValue) {
    if (inputValue.isNull()) { // every document has commits
      return NOTHING;
    }
    requireObject(inputValue);
    var parts = new ArrayList<Filter>();
    inputValue.members().forEach((name, condition) -> parts.add(ofCommits(name, condition)));
    return new Filter.And(parts);
  }

  private static Filter ofCommits(String name, InputValue inputValue) {
    return switch (name) {
      case "_and" ->
          new Filter.And(inputValue.items().stream().map(FilterParser::ofCommits).toList());
      case "_or" ->
          new Filter.Or(inputValue.items().stream().map(FilterParser::ofCommits).toList());
      case "_not" -> new Filter.Not(ofCommits(inputValue));
      default -> new Filter.OnAlias(name, ConditionParser.untyped(inputValue));
    };
  }
}
