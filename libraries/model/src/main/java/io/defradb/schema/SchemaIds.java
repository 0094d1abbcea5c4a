package io.defradb.schema;

import io.defradb.multiformats.Cid;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes the content-addressed version IDs of collection schemas by hashing them, and resolves
 * the relations between the schemas.
 */
public final class SchemaIds {
  private SchemaIds() {}

  /**
   * Returns the schemas with version IDs, which are hashes of their current texts, and with
   * relations among them resolved. A schema without a root becomes its own root.
   *
   * <p>A relation to any other name stays unresolved; a later rule rejects it with its own message.
   *
   * @return the schemas, in the given order
   */
  public static List<Schema> assign(List<Schema> schemas) {
    var ids = new IdentityHashMap<Schema, String>();
    for (List<Schema> set : SchemaSets.of(schemas)) {
      if (set.size() == 1) {
        ids.put(set.get(0), id(SchemaText.of(set.get(0))));
      } else {
        String id = id(SchemaText.ofSet(set));
        for (int i = 0; i < set.size(); i++) {
          ids.put(set.get(i), id + "-" + i);
        }
      }
    }
    var named = new ArrayList<Schema>(schemas.size());
    Map<String, String> roots = new HashMap<>();
    for (Schema schema : schemas) {
      String id = ids.getOrDefault(schema, "");
      String root = schema.root().isEmpty() ? id : schema.root();
      roots.put(schema.name(), root);
      named.add(new Schema(root, id, schema.name(), schema.fields()));
    }
    return named.stream().map(schema -> resolve(schema, roots)).toList();
  }

  static String id(String text) {
    return Cid.of(Cid.RAW, text.getBytes(StandardCharsets.UTF_8)).toString();
  }

  private static Schema resolve(Schema schema, Map<String, String> roots) {
    var fields = new ArrayList<SchemaField>(schema.fields().size());
    for (SchemaField field : schema.fields()) {
      SchemaFieldKind kind = field.kind();
      if (kind instanceof SchemaFieldKind.Named relation) {
        String root = roots.get(relation.name());
        if (root != null) {
          kind = resolve(schema.root(), root, relation.isArray());
        }
      }
      fields.add(new SchemaField(field.name(), kind, field.crdt()));
    }
    return new Schema(schema.root(), schema.versionId(), schema.name(), fields);
  }

  private static SchemaFieldKind resolve(String host, String target, boolean isArray) {
    if (setOf(host).equals(setOf(target))) {
      String relativeId =
          target.equals(setOf(target)) ? "" : target.substring(setOf(target).length() + 1);
      return new SchemaFieldKind.SelfRef(relativeId, isArray);
    }
    return new SchemaFieldKind.CollectionRef(target, isArray);
  }

  /** Returns the ID without the suffix of a set member. */
  static String setOf(String root) {
    int dash = root.indexOf('-');
    return dash < 0 ? root : root.substring(0, dash);
  }
}
