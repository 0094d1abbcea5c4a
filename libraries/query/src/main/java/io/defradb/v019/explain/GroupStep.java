package io.defradb.v019.explain;

import io.defradb.db.StoredDocument;
import io.defradb.document.Value;
import io.defradb.request.Page;
import io.defradb.request.Select;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Imitates the Go implementation's {@code groupNode}, the query plan operator that returns one row
 * per group of input rows, only to produce GraphQL {@code @explain} output. The first selection of
 * group members reads the rows as they are grouped and adds one call at the end; each further
 * selection reads all rows again. Selections inside a grouped selection add their own calls at the
 * end.
 */
final class GroupStep extends UnaryStep {
  private final ExplainContext context;
  private final SelectStep select;
  private final List<Select> members;
  private final List<String> groupBy;
  private final @Nullable CollectionVersion collection;
  private final LongSupplier otherGroups;
  private List<StoredDocument> firsts = List.of();
  private long groups;
  private long returned;
  private boolean isFilled;
  private long hiddenBefore;
  private long hiddenAfter;

  /**
   * Creates the step.
   *
   * @param select the select node below {@code source}, or {@code source} itself
   * @param members the selections of {@code _group}
   * @param collection the collection of the documents; null if the rows are not documents
   * @param otherGroups returns the number of groups of other rows
   */
  GroupStep(
      ExplainContext context,
      Value written,
      Step source,
      SelectStep select,
      List<Select> members,
      List<String> groupBy,
      @Nullable CollectionVersion collection,
      LongSupplier otherGroups) {
    super("groupNode", written, source);
    this.context = context;
    this.select = select;
    this.members = members;
    this.groupBy = groupBy;
    this.collection = collection;
    this.otherGroups = otherGroups;
  }

  @Override
  void begin() {
    isFilled = false;
    returned = 0;
    super.begin();
  }

  @Override
  boolean advance() {
    if (!isFilled) {
      isFilled = true;
      long rows = collection == null ? countOthers() : group(collection);
      for (int i = 0; i < members.size(); i++) {
        for (int n = readers(members.get(i)) + (i > 0 ? 1 : 0); n > 0; n--) {
          select.source().next();
        }
        if (i > 0) {
          source().count(rows + 1);
          select.matchAgain(source() == select ? rows : 0);
        }
      }
    }
    return returned++ < groups;
  }

  /** Returns how many selections read the rows for a selection of members. */
  private static int readers(Select member) {
    List<Select> inside =
        member.groupBy() == null ? List.of() : Aggregates.groups(member.selections());
    return inside.isEmpty() ? 1 : inside.stream().mapToInt(it -> 1 + readers(it)).sum();
  }

  private long countOthers() {
    long rows = 0;
    while (source().next()) {
      rows++;
    }
    groups = otherGroups.getAsLong();
    return rows;
  }

  private long group(CollectionVersion of) {
    Function<StoredDocument, Value> key = context.key(of, groupBy);
    Map<Value, List<StoredDocument>> byKey = new LinkedHashMap<>();
    long rows = 0;
    while (source().next()) {
      rows++;
      StoredDocument document = source().document();
      if (document != null) {
        context.reserve(1);
        byKey.computeIfAbsent(key.apply(document), it -> new ArrayList<>()).add(document);
      }
    }
    groups = byKey.size();
    firsts = byKey.values().stream().map(group -> group.getFirst()).toList();
    for (Select member : members) {
      if (member.page().isGiven()) {
        hide(member, of, byKey.values());
      }
    }
    return rows;
  }

  /**
   * Counts the members that an offset or limit hides. The members of a grouped selection are
   * groups.
   */
  private void hide(
      Select member, CollectionVersion of, Collection<List<StoredDocument>> documents) {
    Predicate<StoredDocument> test = context.test(of, member);
    List<String> inside = member.groupBy();
    Function<StoredDocument, Value> key = inside == null ? null : context.key(of, inside);
    Page page = member.page();
    long limit = LimitStep.limit(page);
    for (List<StoredDocument> group : documents) {
      Stream<StoredDocument> rows = group.stream().filter(test);
      long matching = key == null ? rows.count() : rows.map(key).distinct().count();
      long after = Math.max(matching - LimitStep.offset(page), 0);
      hiddenBefore += matching - after;
      hiddenAfter += Math.max(after - limit, 0);
    }
  }

  /** Returns the first member of the current group. */
  @Override
  @Nullable StoredDocument document() {
    return collection == null ? null : firsts.get((int) returned - 1);
  }

  @Override
  ExplainJsonBuilder counts(ExplainJsonBuilder calls) {
    return calls
        .with("groups", groups)
        .with("childSelections", groups * members.size())
        .with("hiddenBeforeOffset", hiddenBefore)
        .with("hiddenAfterLimit", hiddenAfter)
        .with("hiddenChildSelections", hiddenBefore + hiddenAfter);
  }
}
