package io.defradb.db.write;

import io.defradb.acp.field.FieldAccess;
import io.defradb.db.keys.DocumentRecord;
import io.defradb.db.keys.Head;
import io.defradb.db.secret.FieldKeys;
import io.defradb.document.DocId;
import io.defradb.document.Value;
import io.defradb.document.ValueCbor;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.multiformats.Cid;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Applies the field policies of one collection to the writes of one caller. */
record ProtectedWrites(
    CollectionVersion collection, FieldAccess access, FieldKeys keys, ChainKeys chains) {
  /**
   * Returns the commits of a new document. The last commit writes all secret fields, so that the
   * history does not show which of them are set. The creator may set every field, because an owner
   * can grant any relation.
   *
   * @param content the values from which the DocID is derived
   */
  List<NewCommit> creation(Map<String, Value> content, List<NewCommit> planned) {
    for (String name : content.keySet()) {
      if (collection.isSecret(name)) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "a field with a read permission cannot be part of a key",
            "Field",
            name);
      }
    }
    Map<String, Value> secrets = new TreeMap<>();
    collection.fields().stream()
        .map(CollectionField::name)
        .filter(collection::isSecret)
        .forEach(name -> secrets.put(name, Value.NULL));
    List<NewCommit> commits = new ArrayList<>();
    for (NewCommit commit : planned) {
      Map<String, FieldInput.Written> fields = new LinkedHashMap<>();
      commit
          .fields()
          .forEach((name, field) -> {
            requireOwner(field);
            if (secrets.replace(name, field.value()) == null) {
              fields.put(name, field);
            }
          });
      if (commits.size() == planned.size() - 1) {
        fields.putAll(FieldInput.resolve(collection, secrets, false));
      }
      commits.add(new NewCommit(fields, commit.style()));
    }
    return commits;
  }

  private void requireOwner(FieldInput.Written written) {
    CollectionField field = written.field();
    if (access.principal().isAnonymous()
        && !access.principal().isTrusted()
        && collection.fieldPolicies().containsKey(field.name())
        && !written.value().isNull()
        && !written.value().equals(field.defaultValue())) {
      throw new DefraException(
          ErrorCode.FORBIDDEN,
          "a field with @permission needs a document with an owner: create it with an identity",
          "Field",
          field.name());
    }
  }

  /**
   * Returns whether a new document may have other secret values than the stored one had at first.
   */
  boolean mayDiffer(DocId docId, Collection<FieldInput.Written> fields, DocumentRecord stored) {
    for (FieldInput.Written field : fields) {
      String name = field.field().name();
      DocumentRecord.Field other = stored.fields().get(field.number());
      if (collection.isSecret(name)
          && !field.value().isNull()
          && (!access.mayRead(collection, docId, name)
              || other == null
              || (other.priority() == 1
                  && !ValueCbor.decode(field.kind(), other.value()).equals(field.value())))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Throws FORBIDDEN unless the caller may update the fields. It also throws if this node is denied
   * a field's key, because its peers would reject the commit and all later commits of the document.
   */
  void checkUpdate(DocId docId, Collection<FieldInput.Written> fields, DocumentRecord stored) {
    for (FieldInput.Written field : fields) {
      String name = field.field().name();
      access.requireUpdate(collection, docId, name);
      DocumentRecord.Field current = stored.fields().get(field.number());
      if (collection.isSecret(name)
          && current != null
          && current.heads().stream().anyMatch(this::lacksKey)
          && !access.principal().isTrusted()
          && !access.ofNode().mayUpdate(collection, docId, name)) {
        throw new DefraException(
            ErrorCode.FORBIDDEN,
            "this node lacks the key of the field: grant the field's permission to the node's identity, too",
            "Field",
            name,
            "DocID",
            docId);
      }
    }
  }

  private boolean lacksKey(Head head) {
    Cid key = chains.encryptionOf(head.cid());
    return key != null && keys.find(key).isEmpty();
  }
}
