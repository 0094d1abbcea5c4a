package io.defradb.connect.sink.mapping;

import io.defradb.connect.sink.settings.RelationKey;
import io.defradb.connect.sink.settings.SinkSettings;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/** Finds the fields that an update event only repeats, so that the sink can leave them alone. */
final class KeptFields {
  private KeptFields() {}

  /** Returns nothing unless the setting {@code update.fields=changed} is given. */
  static Set<String> of(Change change, SinkSettings settings) {
    RecordFields after = change.fields();
    if (!settings.areOnlyChangesWritten() || !change.isUpdateEvent() || after == null) {
      return Set.of();
    }
    RecordFields before = change.before();
    if (before == null) {
      throw new UnmappableRecordException(
          "an update event lacks its former values, which update.fields=changed needs: give the"
              + " table REPLICA IDENTITY FULL");
    }
    Set<String> kept = new TreeSet<>();
    for (String name : after.entries().keySet()) {
      if (before.has(name) && Objects.deepEquals(before.value(name), after.value(name))) {
        kept.add(name);
      }
    }
    Set<String> keptLinks = new TreeSet<>();
    Set<String> changedLinks = new TreeSet<>();
    for (RelationKey key : settings.relationKeys()) {
      (kept.contains(key.recordField()) ? keptLinks : changedLinks).add(key.linkField());
    }
    kept.addAll(keptLinks);
    kept.removeAll(changedLinks);
    return kept;
  }
}
