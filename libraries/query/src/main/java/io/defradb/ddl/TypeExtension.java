package io.defradb.ddl;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import io.defradb.db.Catalog;
import io.defradb.db.Transaction;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.change.AddedRelations;
import io.defradb.schema.change.SchemaChange;
import io.defradb.schema.draft.CollectionDraft;
import java.util.List;

/**
 * Converts GraphQL {@code extend type} definitions into a JSON Patch that adds their fields to the
 * schemas of existing collections.
 */
final class TypeExtension {
  private TypeExtension() {}

  /**
   * Returns the patch; it is empty if only indexes and secondary sides of relations are added.
   *
   * @throws DefraException INVALID_SCHEMA for a type that cannot be extended
   */
  static ArrayNode patch(List<CollectionDraft> extensions, Catalog catalog) {
    var relations = new AddedRelations(catalog.active());
    ArrayNode patch = JsonNodeFactory.instance.arrayNode();
    for (CollectionDraft extension : extensions) {
      requireExtendable(extension, catalog);
      for (CollectionDraft.Field field : extension.fields()) {
        if (relations.isSecondary(extension.name(), field, extensions)) {
          continue;
        }
        patch
            .addObject()
            .put("op", "add")
            .put("path", "/" + extension.name() + "/Fields/-")
            .putObject("value")
            .put("Name", field.name())
            .put("Kind", field.kind().text())
            .put("Typ", field.crdt().number());
      }
    }
    return patch;
  }

  /** Stores the policies of an extension's fields. Call it before the fields are added. */
  static void protectFields(CollectionDraft extension, Transaction transaction) {
    CollectionVersion.Policy added = extension.policy();
    if (added == null) {
      return;
    }
    CollectionVersion extended = transaction.catalog().requireByName(extension.name());
    CollectionVersion.Policy link = extended.policy();
    if (link == null) {
      throw fault("@permission needs a type with @policy", extension.name());
    }
    CollectionVersion.Policy all = link.withFields(added.fields());
    transaction.access().checkFields(all);
    transaction
        .catalog()
        .put(
            List.of(
                extended.withSettings(all, extended.isBranchable(), extended.vectorEmbeddings())));
  }

  private static void requireExtendable(CollectionDraft extension, Catalog catalog) {
    CollectionVersion extended = catalog.activeByName(extension.name()).orElse(null);
    if (extended == null) {
      throw fault("the type to extend does not exist", extension.name());
    }
    if (extended.isView()) {
      throw fault("a view cannot be extended: drop it and add it again", extension.name());
    }
    extension.fields().forEach(field -> SchemaChange.requireNewName(extended, field.name()));
  }

  private static DefraException fault(String text, String name) {
    return new DefraException(ErrorCode.INVALID_SCHEMA, text, "Name", name);
  }
}
