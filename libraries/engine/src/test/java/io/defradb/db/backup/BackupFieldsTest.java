package io.defradb.db.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.crdt.CrdtType;
import io.defradb.document.FieldKind;
import io.defradb.schema.CollectionField;
import io.defradb.schema.CollectionVersion;
import io.defradb.schema.PlainCollection;
import io.defradb.schema.SchemaFieldKind;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackupFieldsTest {
  /** Only a patch adds such a relation, because new types name each other by their whole IDs. */
  @Test
  void givenAPatchedRelationToAnotherTypeOfItsSet_whenKeysAreRead_thenTheyAreOfThatType() {
    CollectionVersion person =
        PlainCollection.of(
            "Person",
            "set-0",
            List.of(
                field("seat", new SchemaFieldKind.SelfRef("1", false)),
                field("seat_id", new SchemaFieldKind.Scalar(FieldKind.ID)),
                field("boss", new SchemaFieldKind.SelfRef("", false)),
                field("boss_id", new SchemaFieldKind.Scalar(FieldKind.ID))));

    assertThat(new BackupFields(person).keys())
        .isEqualTo(Map.of("seat_id", "set-1", "boss_id", "set-0"));
  }

  private static CollectionField field(String name, SchemaFieldKind kind) {
    return new CollectionField(
        name, kind, CrdtType.LWW, null, kind.isRelation(), true, true, null, 0);
  }
}
