package io.defradb.schema;

import io.defradb.crdt.CrdtType;
import io.defradb.document.FieldKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Verifies that versions received from another node have the IDs of their content. A description
 * does not show whether a relation was hashed by name or by ID, nor whether its key was added
 * afterwards, so the possible texts are tried, the usual one first. Use one object per import.
 */
public final class VersionVerifier {
  private static final int RELATIONS_VARIED_MAX = 8;
  private static final int ATTEMPTS_MAX = 4096;
  private static final long HASHED_CHARS_MAX = 256L << 20;

  private final Map<String, CollectionVersion> byId = new HashMap<>();
  private final Map<String, String> namesById = new HashMap<>();
  private long hashedChars;

  /** Prepares the checks of versions that include their predecessors and related types. */
  public VersionVerifier(List<CollectionVersion> versions) {
    for (CollectionVersion version : versions) {
      byId.put(version.versionId(), version);
      namesById.put(version.collectionId(), version.name());
    }
  }

  /** Returns the part of a version ID that the types of one cycle of relations share. */
  public static String hashOf(CollectionVersion version) {
    return SchemaIds.setOf(version.versionId());
  }

  /**
   * Returns whether the version's description agrees with its schema, and the schema with its ID.
   */
  public boolean isValid(CollectionVersion version) {
    String hash = hashOf(version);
    boolean isAlone = hash.equals(version.versionId());
    List<CollectionVersion> members = isAlone ? List.of(version) : members(hash);
    if (!members.contains(version) || !agreesWithSchema(version)) {
      return false;
    }
    for (int attempt = 0; attempt < ATTEMPTS_MAX && hashedChars < HASHED_CHARS_MAX; attempt++) {
      var choices = new Choices(attempt);
      List<Schema> schemas = members.stream().map(member -> hashed(member, choices)).toList();
      if (choices.left > 0) {
        return false;
      }
      String text = isAlone ? SchemaText.of(schemas.getFirst()) : SchemaText.ofSet(schemas);
      hashedChars += text.length();
      if (SchemaIds.id(text).equals(hash)) {
        return true;
      }
    }
    return false;
  }

  /**
   * Reads the number of an attempt as a sequence of choices. A remainder means that all were tried.
   */
  private static final class Choices {
    private int left;

    Choices(int attempt) {
      left = attempt;
    }

    int next(int alternatives) {
      int choice = left % alternatives;
      left /= alternatives;
      return choice;
    }
  }

  private List<CollectionVersion> members(String hash) {
    List<CollectionVersion> members = new ArrayList<>();
    for (var next = byId.get(hash + "-0");
        next != null;
        next = byId.get(hash + "-" + members.size())) {
      members.add(next);
    }
    return members;
  }

  /** Returns one form that the schema may have had when it was hashed. */
  private Schema hashed(CollectionVersion version, Choices choices) {
    boolean isFirst = version.versionId().equals(version.collectionId());
    String previousId = isFirst ? "" : version.previousVersionId().orElse("");
    CollectionVersion previous = byId.get(previousId);
    Schema schema = version.schema();
    int count = schema.fields().size() - choices.next(trailingKeys(schema) + 1);
    var fields = new ArrayList<>(schema.fields().subList(0, count));
    int varied = 0;
    for (int i = count - 1; i >= 0; i--) {
      SchemaField field = fields.get(i);
      String target = field.kind().target(version.collectionId()).map(namesById::get).orElse(null);
      if (target != null) {
        boolean isNew = previous == null || previous.schema().field(field.name()).isEmpty();
        boolean isUnusual = !isFirst && varied++ < RELATIONS_VARIED_MAX && choices.next(2) == 1;
        if (isNew != isUnusual) {
          fields.set(
              i,
              new SchemaField(
                  field.name(),
                  new SchemaFieldKind.Named(target, field.kind().isArray()),
                  field.crdt()));
        }
      }
    }
    return new Schema(isFirst ? "" : schema.root(), previousId, schema.name(), fields);
  }

  /** Counts the relation keys that {@link RelationCompletion} may have appended. */
  private static int trailingKeys(Schema schema) {
    Set<SchemaField> keys =
        schema.fields().stream()
            .filter(field -> field.kind().isRelation())
            .map(field ->
                new SchemaField(
                    RelationSides.keyName(field.name()),
                    new SchemaFieldKind.Scalar(FieldKind.ID),
                    CrdtType.LWW))
            .collect(Collectors.toSet());
    int count = 0;
    while (!keys.isEmpty()
        && keys.contains(schema.fields().get(schema.fields().size() - 1 - count))) {
      count++;
    }
    return count;
  }

  /** Returns whether the description of a version has the IDs and the fields of its schema. */
  public static boolean agreesWithSchema(CollectionVersion version) {
    Schema schema = version.schema();
    String id = version.collectionId();
    return schema.name().equals(version.name())
        && schema.root().equals(id)
        && schema.versionId().equals(version.versionId())
        && version.indexOf("_docID") == 0
        && version.fields().stream()
            .noneMatch(field -> field.kind() instanceof SchemaFieldKind.Unknown)
        && schema.fields().stream()
            .allMatch(shared ->
                version
                    .field(shared.name())
                    .filter(field -> field.kind().isSame(shared.kind(), id))
                    .isPresent());
  }
}
