package io.defradb.fleet.rollout;

import io.defradb.acp.Principal;
import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.ddl.SchemaImport;
import io.defradb.ddl.SchemaOffer;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.description.Definitions;
import io.defradb.fleet.description.NamedPolicy;
import io.defradb.graphql.view.ViewValidator;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.IndexDescription;
import io.defradb.schema.change.TypeComparison;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Makes the catalog of one transaction conform to the definitions of a description.
 *
 * @param mayMove tells by the name of a type whether its documents may get new DocIDs
 */
record Installation(
    Transaction transaction, Catalog catalog, Definitions definitions, Predicate<String> mayMove) {
  /** Each member moves its own copies, and moves no deletion. */
  static final String MOVE_WARNING =
      "If several members move their copies of one document, copies that differ become separate"
          + " documents or conflict, and a document returns that only some of them have deleted or"
          + " erased";

  /** The creator that is recorded with a fleet's policies. */
  private static final Principal CREATOR = new Principal("fleet");

  SchemaImport.Result run(SchemaImport types, Principal principal) {
    ManagedNames before = ManagedNames.read(transaction.local());
    ManagedNames after = before.next(definitions);
    var validator = new ViewValidator(catalog);
    var views = new ViewInstaller(transaction, before.views());
    views.removeExcept(after.views());
    definitions.policies().forEach(this::addPolicy);
    Map<String, CollectionVersion> described =
        definitions.active().stream().collect(Collectors.toMap(CollectionVersion::name, it -> it));
    for (CollectionVersion type : definitions.active()) {
      catalog
          .activeByName(type.name())
          .filter(it -> !it.isView())
          .ifPresent(local -> {
            alignPolicy(local, type);
            dropIndexes(
                local, it -> before.indexes().contains(it) && !after.indexes().contains(it));
          });
    }
    DeclaredFields.store(catalog, described);
    SchemaImport.Result result;
    try {
      result =
          types.apply(
              transaction,
              new SchemaOffer(definitions.versions(), List.of()),
              new SchemaImport.Request(List.of(), this::requireMovable, principal));
    } catch (DefraException failure) {
      List<String> unique =
          after.indexes().stream()
              .filter(it -> it.endsWith(" unique") && !before.indexes().contains(it))
              .toList();
      throw failure.code() == ErrorCode.UNIQUE_VIOLATION && !unique.isEmpty()
          ? failure.with("NewIndexes", String.join("; ", unique))
          : failure;
    }
    definitions.views().forEach(views::install);
    validator.check();
    if (!after.equals(before)) {
      after.write(transaction.local());
    }
    return result;
  }

  private boolean requireMovable(CollectionVersion local) {
    if (!mayMove.test(local.name())) {
      throw new DefraException(
          ErrorCode.STRANDS_DATA,
          "this node's "
              + local.name()
              + " has another ID than the fleet's, so its documents ("
              + transaction.documents(Principal.NODE).count(local, false)
              + ") would be moved: they would get new DocIDs, lose their history and enter the flows. "
              + MOVE_WARNING
              + ". Confirm that with `moveDocuments: ["
              + local.name()
              + "]` in the fleet's file, or export the documents and drop the collection");
    }
    return true;
  }

  private void addPolicy(NamedPolicy policy) {
    transaction.rights().enable();
    try {
      transaction.access().takeOverPolicy(CREATOR, policy.text(), policy.id());
    } catch (DefraException failure) {
      throw new DefraException(failure.code(), "cannot add the policy " + policy.name(), failure);
    }
  }

  /** Protects an empty collection as described, and rejects any other difference of protection. */
  private void alignPolicy(CollectionVersion local, CollectionVersion type) {
    CollectionVersion.Policy own = local.policy();
    CollectionVersion.Policy wanted = type.policy();
    if (Objects.equals(own, wanted)
        || (own == null && !local.collectionId().equals(type.collectionId()))) {
      return;
    }
    if (own == null) {
      if (transaction.documents(Principal.NODE).count(local, true) > 0) {
        throw conflict(
            "the fleet protects "
                + type.name()
                + " with a policy, but this node has documents without owners");
      }
      catalog.put(
          catalog.versionsOf(local.collectionId()).stream()
              .map(it -> it.withSettings(wanted, it.isBranchable(), it.vectorEmbeddings()))
              .toList());
    } else if (wanted == null
        || !own.resourceName().equals(wanted.resourceName())
        || definitions.policies().stream()
            .noneMatch(
                it -> it.id().equals(wanted.id()) && PolicyIds.isIdOf(it.text(), own.id()))) {
      throw conflict(
          "this node protects " + type.name() + " with a policy that the fleet does not give it");
    }
  }

  private void dropIndexes(CollectionVersion local, Predicate<String> isRetired) {
    for (IndexDescription index : local.indexes()) {
      if (isRetired.test(TypeComparison.signature(local, index))) {
        catalog.dropIndex(catalog.requireByName(local.name()), index.name());
      }
    }
  }

  private static DefraException conflict(String cause) {
    return new DefraException(
        ErrorCode.INVALID_SCHEMA,
        cause + ": change the fleet's file, or export the documents and drop the collection");
  }
}
