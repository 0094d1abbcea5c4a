package io.defradb.fleet.rollout;

import io.defradb.acp.Principal;
import io.defradb.acp.PublicDocuments;
import io.defradb.db.Catalog;
import io.defradb.db.ConflictRetry;
import io.defradb.db.Database;
import io.defradb.db.RetryingTransactions;
import io.defradb.db.Transaction;
import io.defradb.db.feed.DocumentFilter;
import io.defradb.ddl.SchemaImport;
import io.defradb.engine.DatabaseEngine;
import io.defradb.engine.EngineSettings;
import io.defradb.engine.StoreLocation;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.event.EventBus;
import io.defradb.fleet.Plan;
import io.defradb.fleet.description.Definitions;
import io.defradb.fleet.description.Description;
import io.defradb.fleet.description.FilterTemplate;
import io.defradb.fleet.description.Flow;
import io.defradb.fleet.description.Layout;
import io.defradb.fleet.description.NamedPolicy;
import io.defradb.fleet.description.RetentionRule;
import io.defradb.fleet.yaml.FleetFile;
import io.defradb.graphql.GraphqlParser;
import io.defradb.graphql.execution.JsonFilters;
import io.defradb.json.JsonTrees;
import io.defradb.logging.Loggers;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import io.defradb.storage.KeyValueStore.Durability;
import io.defradb.v019.policy.PolicyText;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Derives a fleet's next description from a file, and applies descriptions. Thread-safe.
 *
 * @param movesDocuments whether documents get the fleet's IDs even if the description does not
 *     allow it
 */
public record Rollout(Database database, boolean movesDocuments) {
  private static final Logger LOG = Loggers.get("fleet");

  /** Creates a rollout that moves only the documents which the description names. */
  public Rollout(Database database) {
    this(database, false);
  }

  /**
   * The effect that a file would have.
   *
   * @param next the current description if the plan has no steps
   */
  public record Prepared(Plan plan, Description next) {}

  /**
   * The effect of a description on a database.
   *
   * @param droppedIds the former IDs of replaced collections, which replication must forget
   * @param notes a sentence for each thing that the operator should know, such as changed DocIDs
   */
  public record Result(Set<String> droppedIds, List<String> notes) {}

  /**
   * Derives the next description, and tries it on this database and on an empty one. Changes
   * nothing.
   *
   * @param current null if the fleet does not exist yet
   * @throws DefraException if the file is invalid, would lose data, or does not fit this database
   */
  public Prepared prepare(String yaml, @Nullable Description current, Principal caller) {
    return prepare(yaml, current, current == null ? 1 : current.number() + 1, caller);
  }

  /**
   * Prepares a description like {@link #prepare(String, Description, Principal)}, with a given
   * number. A number that skips others replaces their descriptions, even if the file is unchanged.
   */
  public Prepared prepare(
      String yaml, @Nullable Description current, long number, Principal caller) {
    FleetFile file = FleetFile.parse(yaml);
    String name = file.layout().name();
    if (current != null && !current.name().equals(name)) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the fleet " + current.name() + " cannot be renamed to " + name);
    }
    var retention =
        new RetentionChanges(current == null ? List.of() : current.layout().retention());
    Layout layout = retention.withDefaults(file.layout());
    List<String> warnings = new ArrayList<>(retention.warnings(layout));
    warnings.addAll(FlowWarnings.of(layout));
    Definitions before = current == null ? Definitions.NONE : current.definitions();
    try (Transaction transaction = database.begin(false)) {
      Catalog catalog = transaction.catalog();
      List<NamedPolicy> policies = PolicyIds.assign(file, before, current == null ? catalog : null);
      List<CollectionVersion> adopted =
          TypeHistory.adopt(
              catalog, file.types(), current == null ? Set.of() : current.collections());
      var after =
          new Definitions(
              new TypeHistory(before.versions(), adopted).extend(file.types(), policies),
              policies,
              file.views(),
              PolicyIds.lastNumber(before, policies));
      retention.requireNoNewKey(before, after);
      List<String> steps = new ArrayList<>();
      if (current == null) {
        steps.add(
            "Create the fleet "
                + name
                + " with this node as the hub "
                + file.layout().hubs().getFirst().name()
                + ".");
      }
      steps.addAll(DefinitionSteps.between(before, adopted, after));
      steps.addAll(LayoutSteps.between(current == null ? null : current.layout(), layout));
      if (current != null && number > current.number() + 1) {
        steps.add("Replace a description that a device follows and this hub lacks.");
      }
      if (current != null && steps.isEmpty()) {
        return new Prepared(new Plan(name, current.number(), steps, List.of(), warnings), current);
      }

      Description next = Description.decode(new Description(number, layout, after).encode());
      warnings.addAll(tryOnNewMember(next));
      steps.addAll(install(database, transaction, next, caller).notes());
      return new Prepared(new Plan(name, number, steps, List.of(), warnings), next);
    }
  }

  /**
   * Makes the database conform to a description, in one transaction. It can be repeated.
   *
   * @param principal writes the documents of collections that get the fleet's ID
   * @throws DefraException if the types or documents of this database do not allow it
   */
  public Result apply(Description description, Principal principal) {
    Result result =
        new RetryingTransactions(database, ConflictRetry.OWN.retriesMax())
            .transact(false, it -> install(database, it, description, principal));
    result.notes().forEach(LOG::warn);
    return result;
  }

  private Result install(
      Database target, Transaction transaction, Description description, Principal principal) {
    SchemaImport.Result imported =
        new Installation(
                transaction,
                transaction.catalog(),
                description.definitions(),
                type -> movesDocuments || description.layout().movedTypes().contains(type))
            .run(new SchemaImport(target), principal);
    List<String> notes = new ArrayList<>();
    imported.collections().stream()
        .filter(it -> it.movedDocuments() > 0)
        .forEach(it ->
            notes.add(
                "The fleet's "
                    + it.name()
                    + " has another ID than this node's, so its documents ("
                    + it.movedDocuments()
                    + ") get new DocIDs and begin a new history. "
                    + Installation.MOVE_WARNING
                    + "."));
    imported.omitted().forEach(it -> notes.add("This node omits " + it + "."));
    return new Result(imported.droppedIds(), List.copyOf(notes));
  }

  /**
   * Finds the views, filters and retention rules that are invalid, or that need types which only
   * this node has. Returns the warnings about costly filters.
   */
  private List<String> tryOnNewMember(Description description) {
    Set<String> warnings = new LinkedHashSet<>();
    var settings =
        new EngineSettings(
            StoreLocation.MEMORY,
            Durability.OS,
            null,
            null,
            true,
            new PolicyText(),
            JsonFilters::parse,
            () -> {},
            PublicDocuments.REJECTED);
    try (DatabaseEngine empty =
            DatabaseEngine.open(
                StoreLocation.MEMORY.openFiles(),
                settings,
                new EventBus(),
                InstantSource.system(),
                new SecureRandom());
        Transaction transaction = empty.database().begin(false)) {
      install(empty.database(), transaction, description, Principal.NODE);
      Catalog catalog = transaction.catalog();
      for (Flow flow : description.layout().flows()) {
        DocumentFilter.Test test = checkFilter(catalog, flow.collection(), flow.filter());
        FlowWarnings.ofCost(flow, catalog.requireByName(flow.collection()), test)
            .ifPresent(warnings::add);
      }
      description.layout().retention().forEach(rule -> checkRetention(catalog, rule));
    }
    return List.copyOf(warnings);
  }

  private static void checkRetention(Catalog catalog, RetentionRule rule) {
    if (rule.filter() != null) {
      checkFilter(catalog, rule.collection(), rule.filter());
    }
    rule.sample(rule.keepersMin())
        .findMismatch(catalog.requireByName(rule.collection()))
        .ifPresent(reason -> {
          throw new DefraException(
              ErrorCode.INVALID_ARGUMENT,
              "the retention of " + rule.collection() + " is invalid: " + reason);
        });
  }

  private static DocumentFilter.Test checkFilter(
      Catalog catalog, String collection, FilterTemplate filter) {
    try {
      return new JsonFilters(new GraphqlParser())
          .compileForNode(
              catalog.requireByName(collection),
              JsonTrees.parseLossless(Bytes.utf8(filter.sample()).unsafeArray()),
              catalog);
    } catch (DefraException | IOException invalid) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "the filter " + filter.source() + " is invalid for " + collection,
          invalid);
    }
  }
}
