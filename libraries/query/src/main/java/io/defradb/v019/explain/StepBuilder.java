package io.defradb.v019.explain;

import io.defradb.db.Catalog;
import io.defradb.db.StoredDocument;
import io.defradb.document.Value;
import io.defradb.multiformats.Cid;
import io.defradb.query.plan.Grouping;
import io.defradb.query.plan.Relations;
import io.defradb.query.plan.ViewQueries;
import io.defradb.request.Aggregate;
import io.defradb.request.CommitSelect;
import io.defradb.request.Filter;
import io.defradb.request.Mutation;
import io.defradb.request.Order;
import io.defradb.request.Page;
import io.defradb.request.RootField;
import io.defradb.request.Select;
import io.defradb.request.Selection;
import io.defradb.request.Similarity;
import io.defradb.request.TopAggregate;
import io.defradb.request.TypeName;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Builds an imitation of the Go implementation's query plan for one top-level field of a request,
 * only to produce GraphQL {@code @explain} output. The nodes of a selection are, from the outside
 * in: limit, order, aggregates, group, similarities, select, joins and scan.
 */
final class StepBuilder {
  private final ExplainContext context;
  private final Catalog catalog;
  private final ViewQueries views;
  private final Relations relations;
  private final EffectiveFilter effectiveFilter;

  StepBuilder(ExplainContext context, Catalog catalog, ViewQueries views) {
    this.context = context;
    this.catalog = catalog;
    this.views = views;
    this.relations = new Relations(catalog);
    this.effectiveFilter = new EffectiveFilter(relations);
  }

  /**
   * The steps of a selection of documents.
   *
   * @param test the filter of the selection on single documents
   */
  record Built(Step top, ScanStep scan, Predicate<StoredDocument> test) {}

  /** Returns the steps of a field; empty for one that reads nothing. */
  Optional<Step> build(RootField field) {
    return switch (field) {
      case Select select -> Optional.of(rows(select.collection(), select));
      case CommitSelect commits -> Optional.of(commits(commits));
      case TopAggregate top -> {
        Aggregate aggregate = top.aggregate();
        List<Step> targets = new ArrayList<>();
        aggregate
            .targets()
            .forEach(it -> targets.add(rows(it.host(), Aggregates.select(aggregate, it))));
        yield Optional.of(new TopLevelStep(aggregate, targets));
      }
      case Mutation mutation -> {
        CollectionVersion collection = catalog.requireByName(mutation.collection());
        boolean isCreate = mutation instanceof Mutation.Create;
        List<String> prefixes = isCreate ? List.of() : prefixes(collection, mutation.docIds());
        Built rows = documents(collection, mutation.selected(), prefixes, null);
        yield Optional.of(new ChangeStep(context, mutation, rows));
      }
      case TypeName _ -> Optional.empty();
    };
  }

  private Step rows(String collectionName, Select select) {
    CollectionVersion collection = catalog.requireByName(collectionName);
    return collection.isView()
        ? view(collection, select)
        : documents(collection, select, prefixes(collection, select.docIds()), null).top();
  }

  private List<String> prefixes(CollectionVersion collection, @Nullable List<String> docIds) {
    String prefix = "/" + catalog.shortId(collection.collectionId());
    return docIds == null || docIds.isEmpty()
        ? List.of(prefix)
        : docIds.stream().map(it -> prefix + "/" + it).toList();
  }

  /**
   * Builds the steps of a selection of documents.
   *
   * @param start how these documents are found if a join starts with them; otherwise null
   */
  private Built documents(
      CollectionVersion collection,
      Select select,
      List<String> prefixes,
      @Nullable IndexChoice start) {
    List<Selection> selections = select.selections();
    Filter effective = effectiveFilter.of(collection, select);
    RowFilter filter = RowFilter.of(effective, selections);
    List<Joins.Join> joins = Joins.of(relations, collection, select);
    boolean isEmptied =
        start == null
            && (joins.isEmpty()
                ? !RowFilter.parts(select.filter()).isEmpty()
                : !RowFilter.isComplex(effective) && RowFilter.part(effective, false) != null);
    IndexChoice choice =
        start != null
            ? start
            : IndexChoice.of(collection, filter.scanned(), effective, select.order());
    Value written =
        new ExplainJsonBuilder()
            .with("collectionID", collection.collectionId())
            .with("collectionName", collection.name())
            .with("filter", written(choice.filter(), selections, isEmptied))
            .with("prefixes", ExplainJsonBuilder.texts(prefixes))
            .done();
    var scan = new ScanStep(context, written, collection, select, choice);
    List<CommitStep> versions = new ArrayList<>();
    for (Selection selection : selections) {
      if (selection instanceof CommitSelect commits) {
        versions.add(new CommitStep(context, commits));
      }
    }
    Step source = scan;
    boolean isOrdered = scan.isOrderedByIndex();
    if (joins.size() == 1 && versions.isEmpty()) {
      IndexChoice related =
          IndexChoice.ofRelated(collection, joins.getFirst(), filter.joined(), select.order());
      source = join(joins.getFirst(), select, scan, scan, related);
      isOrdered = related == null ? isOrdered : related.fit() != IndexChoice.Fit.NONE;
    } else if (!joins.isEmpty()) {
      var shared = new SharedScan(scan, joins.size());
      List<Step> rows = new ArrayList<>();
      joins.forEach(it -> rows.add(join(it, select, shared, scan, null)));
      source = new ParallelStep(rows, versions);
    } else if (!versions.isEmpty()) {
      source = new ParallelStep(List.of(scan), versions);
    }
    Predicate<StoredDocument> test = context.test(collection, select.withFilter(filter.joined()));
    Value joined = written(filter.joined(), selections, false);
    Step top = over(source, joined, test, collection, select.withFilter(effective), isOrdered);
    Select own = select.withFilter(filter.scanned());
    return new Built(top, scan, context.test(collection, own));
  }

  /**
   * Describes the filter of a node.
   *
   * @param isEmptied whether the node has a filter although nothing is left of it
   */
  private static Value written(
      @Nullable Filter filter, List<Selection> selections, boolean isEmptied) {
    Value written = WrittenFilter.of(filter, selections);
    return written.isNull() && isEmptied ? ExplainJsonBuilder.EMPTY : written;
  }

  /**
   * Builds a join.
   *
   * @param start how the related documents are found if the join starts with them; otherwise null
   */
  private JoinStep join(
      Joins.Join join, Select select, Step parent, ScanStep scan, @Nullable IndexChoice start) {
    CollectionVersion target = join.relation().target();
    Select related = join.related().showingDeleted(select.isDeletedShown());
    Built child = documents(target, related, prefixes(target, related.docIds()), start);
    return new JoinStep(join, parent, scan, child, start != null);
  }

  /** Builds the steps of a selection of a view, on top of those of the view's query. */
  private Step view(CollectionVersion view, Select select) {
    Step query = null;
    if (!view.isMaterialized()) {
      Select viewQuery = views.of(view, catalog);
      query = rows(viewQuery.collection(), viewQuery);
    }
    boolean isCounted = query == null || select.filter() != null;
    LongSupplier count = () -> context.count(ExplainContext.ungrouped(context.rows(select)));
    Step source = new ViewStep(query, isCounted ? count : null);
    Filter ofRows = RowFilter.ofRows(select.filter(), select.selections());
    boolean isFiltered = !RowFilter.parts(select.filter()).isEmpty();
    Value filter = written(ofRows, select.selections(), isFiltered);
    return over(source, filter, document -> true, view, select, false);
  }

  /**
   * Builds the steps above the source of a selection.
   *
   * @param filter the filter that the select node shows
   * @param test the test of the select node
   * @param select the selection with its effective filter
   */
  private Step over(
      Step source,
      Value filter,
      Predicate<StoredDocument> test,
      CollectionVersion collection,
      Select select,
      boolean isOrderedByIndex) {
    List<Selection> selections = select.selections();
    List<String> groupBy = select.groupBy();
    if (groupBy == null) {
      Grouping.check(null, selections);
    }
    if (select.cid() != null) {
      Cid.fromText(select.cid()); // rejects invalid ones
    }
    var selected = new SelectStep(source, filter, test, select.docIds(), groupBy != null);
    Step rows = selected;
    for (Selection selection : selections) {
      if (selection instanceof Similarity similarity) {
        Value written =
            new ExplainJsonBuilder()
                .with("target", similarity.field())
                .with("vector", ExplainJsonBuilder.list(similarity.vector(), Value.Float64::new))
                .done();
        Predicate<StoredDocument> passing = test(collection, select, similarity);
        rows =
            new UnaryStep(
                "similarityNode", ExplainJsonBuilder.of("sources", written), rows, passing);
      }
    }
    if (groupBy != null) {
      List<Select> members = Aggregates.groups(selections);
      List<String> keys = keys(collection, groupBy);
      Value written =
          grouped(keys, ExplainJsonBuilder.list(members, it -> member(collection, it, keys)));
      rows =
          new GroupStep(
              context,
              written,
              rows,
              selected,
              members,
              groupBy,
              collection.isView() ? null : collection,
              () -> context.count(context.rows(select)));
    }
    rows = computed(rows, selections, it -> test(collection, select, it));
    List<Order> order = OrderStep.named(select.writtenOrder(), selections);
    return top(rows, isOrderedByIndex ? null : order, select.page());
  }

  /** Returns the test of documents or groups by a computed value. */
  private Predicate<StoredDocument> test(
      CollectionVersion collection, Select select, Selection computed) {
    if (collection.isView()) {
      return document -> true;
    }
    Filter filter = RowFilter.onAlias(select.filter(), computed.responseName());
    if (computed instanceof Similarity) { // is computed even without a filter
      var any = new Filter.OnAlias(computed.responseName(), new Filter.Condition.All(List.of()));
      filter = new Filter.And(filter == null ? List.of(any) : List.of(any, filter));
    }
    List<String> groupBy = select.groupBy();
    boolean isAverage =
        computed instanceof Aggregate it && it.function().equals(Aggregates.AVERAGE);
    if (filter == null || groupBy == null && isAverage) { // averages pass without groups
      return document -> true;
    }
    Select tested = select.withFilter(filter);
    return groupBy == null || computed instanceof Similarity
        ? context.test(collection, tested)
        : context.testGroup(collection, tested, groupBy);
  }

  /** Returns the names of the grouping keys; a relation becomes the name of its key. */
  private List<String> keys(CollectionVersion collection, List<String> groupBy) {
    return groupBy.stream()
        .map(it -> relations.find(collection, it).isPresent() ? it + "_id" : it)
        .toList();
  }

  private static Value grouped(List<String> keys, Value members) {
    return new ExplainJsonBuilder()
        .with("groupByFields", ExplainJsonBuilder.texts(keys))
        .with(
            "childSelects",
            members.equals(ExplainJsonBuilder.texts(List.of())) ? Value.NULL : members)
        .done();
  }

  /**
   * Describes a selection of members.
   *
   * @param keysAbove the keys by which the members are grouped already
   */
  private Value member(CollectionVersion collection, Select member, List<String> keysAbove) {
    List<String> keys = null;
    if (member.groupBy() != null) {
      keys = new ArrayList<>(keys(collection, member.groupBy()));
      keys.addAll(keysAbove);
    }
    return member(collection.name(), member, keys);
  }

  private static Value member(String collectionName, Select member, @Nullable List<String> keys) {
    List<Order> order = OrderStep.named(member.writtenOrder(), member.selections());
    Page page = member.page();
    return new ExplainJsonBuilder()
        .with("collectionName", collectionName)
        .with("docID", ExplainJsonBuilder.texts(member.docIds()))
        .with("filter", WrittenFilter.of(member.filter()))
        .with("groupBy", ExplainJsonBuilder.texts(keys))
        .with("limit", page.isGiven() ? ExplainJsonBuilder.of(page).done() : Value.NULL)
        .with("orderBy", order == null ? Value.NULL : OrderStep.written(order))
        .done();
  }

  /** Adds a step for every aggregate; the last one is innermost. */
  private static Step computed(
      Step rows, List<Selection> selections, Function<Aggregate, Predicate<StoredDocument>> tests) {
    Step computed = rows;
    for (Aggregate aggregate : Aggregates.of(selections).reversed()) {
      computed =
          new UnaryStep(
              Aggregates.nodeName(aggregate.function()),
              Aggregates.sources(aggregate.function(), aggregate),
              computed,
              selections.contains(aggregate) ? tests.apply(aggregate) : document -> true);
    }
    return computed;
  }

  private Step top(Step rows, @Nullable List<Order> order, Page page) {
    Step ordered = order == null ? rows : new OrderStep(context, rows, order);
    return new TopStep(page.isGiven() ? new LimitStep(ordered, page) : ordered);
  }

  private Step commits(CommitSelect commits) {
    List<String> groupBy = commits.groupBy();
    Step scan = new CommitStep(context, commits);
    var select = new SelectStep(scan, Value.NULL, document -> true, null, groupBy != null);
    Step rows = select;
    if (groupBy != null) { // selections of members are shown without arguments
      List<Select> members = Collections.nCopies(commits.groups(), Aggregates.select(Select.GROUP));
      rows =
          new GroupStep(
              context,
              grouped(groupBy, ExplainJsonBuilder.list(members, it -> member("", it, null))),
              rows,
              select,
              members,
              groupBy,
              null,
              () -> context.count(context.rows(commits)));
    }
    rows = computed(rows, commits.selections(), it -> document -> true);
    return top(rows, commits.writtenOrder(), commits.page());
  }
}
