package io.defradb.connect.source.record;

import io.defradb.client.Change;
import io.defradb.connect.source.settings.LogicalTyping;
import java.util.Objects;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;

/** Gives documents the form that they have in events, without making the events. */
public final class DocumentImages {
  private final VersionSchemas schemas;

  public DocumentImages(VersionSchemas schemas) {
    this.schemas = schemas;
  }

  /** Returns the schema of {@code after} in the events of a collection version. */
  public Schema schema(String schemaVersionId) {
    LogicalTyping typing = schemas.eventFormat().logicalTyping();
    return typing == null
        ? schemas.of(schemaVersionId).row()
        : schemas.typed(schemaVersionId, typing).schemas().row();
  }

  /** Returns {@code after} for a document of a snapshot, with values of any size. */
  public Struct after(Change<Struct> document) {
    var change = new DocumentChange("r", document, document, 0);
    return Objects.requireNonNull(EventImages.of(schemas, change).after());
  }
}
