package io.defradb.ddl;

import com.fasterxml.jackson.databind.JsonNode;
import io.defradb.acp.NodeAccess.Permission;
import io.defradb.acp.Principal;
import io.defradb.db.Database;
import io.defradb.db.Transaction;
import io.defradb.db.backup.ExportedTypes;
import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Bytes;
import io.defradb.schema.CollectionVersion;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Describes the types and policies that an export carries, and adds those that an importing node
 * lacks. Existing types are never changed.
 *
 * @param omitted what the description leaves out, for users
 */
public record CarriedTypes(ExportedTypes types, List<String> omitted) {

  /** Describes collections with all their versions and their related collections. */
  public static CarriedTypes of(Transaction transaction, List<CollectionVersion> collections) {
    List<String> names =
        collections.stream().filter(it -> !it.isView()).map(CollectionVersion::name).toList();
    SchemaOffer offer =
        SchemaOffer.select(
            CollectionEditor.all(transaction.catalog()), names, it -> names.contains(it.name()));
    var json = new JsonWriter().beginObject().name("Definitions");
    offer.writeCompactDefinitions(json);
    json.name("Policies").beginArray();
    transaction
        .access()
        .policyTexts(policyIds(offer))
        .forEach((id, text) ->
            json.beginObject().name("ID").string(id).name("Text").string(text).endObject());
    return new CarriedTypes(
        new ExportedTypes(Bytes.wrap(json.endArray().endObject().toBytes())), offer.omitted());
  }

  private static Set<String> policyIds(SchemaOffer offer) {
    return offer.versions().stream()
        .map(CollectionVersion::policy)
        .filter(Objects::nonNull)
        .map(CollectionVersion.Policy::id)
        .collect(Collectors.toSet());
  }

  /**
   * Adds the described collections whose names are free. The caller discards the transaction after
   * a failure.
   *
   * @throws DefraException FORBIDDEN, INVALID_SCHEMA, and the errors of adding a policy
   */
  public static void addMissing(
      Database database, Transaction transaction, Principal importer, JsonNode description) {
    SchemaOffer offer = SchemaOffer.read(description.path("Definitions"), List.of());
    List<String> missing =
        SchemaOffer.activeByName(offer.versions()).keySet().stream()
            .filter(name -> transaction.catalog().activeByName(name).isEmpty())
            .toList();
    if (missing.isEmpty()) {
      return;
    }
    try {
      transaction.nodeAccess().require(importer, Permission.SCHEMA_CHANGE);
      Set<String> needed = policyIds(SchemaOffer.select(offer.versions(), missing, _ -> true));
      for (JsonNode policy : description.path("Policies")) {
        String id = policy.path("ID").asText();
        if (needed.contains(id) && transaction.access().policyTexts(Set.of(id)).isEmpty()) {
          transaction.nodeAccess().require(importer, Permission.DAC_POLICY_ADD);
          transaction.access().takeOverPolicy(importer, policy.path("Text").asText(), id);
        }
      }
      new SchemaImport(database)
          .apply(transaction, offer, new SchemaImport.Request(missing, false, importer))
          .collections()
          .forEach(CarriedTypes::requireUnchanged);
    } catch (DefraException failure) {
      throw new DefraException(
          failure.code(), "cannot add the file's types " + String.join(", ", missing), failure);
    }
  }

  private static void requireUnchanged(SchemaImport.Change change) {
    if (change.outcome() == SchemaImport.Outcome.EXTENDED
        || change.outcome() == SchemaImport.Outcome.REPLACED) {
      throw new DefraException(
          ErrorCode.INVALID_SCHEMA, "a related type differs on this node", "Name", change.name());
    }
  }
}
