package io.defradb.objects.collection;

import io.defradb.document.Value;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.logging.Loggers;
import io.defradb.objects.ToOne;
import io.defradb.objects.mapping.ClassMapping;
import io.defradb.objects.mapping.MappedField;
import io.defradb.objects.mapping.MappedRelation;
import io.defradb.objects.merge.ThreeWayMerge;
import io.defradb.objects.merge.UnknownParts;
import io.defradb.objects.spi.DocumentStore;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * Derives the values to write from a stored object and its new state. Whatever the class has not
 * changed stays as it is stored.
 */
final class ObjectChange<T> {
  private static final Logger LOG = Loggers.get("objects");

  private final DocumentStore store;
  private final ObjectLoader<T> loader;
  private final ClassMapping<T> mapping;
  private final Loaded<T> stored;
  private final Map<String, Value> seen;
  private final Map<String, Optional<Object>> seenLinks = new HashMap<>();

  /** The fields whose doubtful change was logged. */
  private final Set<String> guessedFields = new HashSet<>();

  /** Records the state of the stored object, which the application may then change in place. */
  ObjectChange(DocumentStore store, ObjectLoader<T> loader, Loaded<T> stored) {
    this.store = store;
    this.loader = loader;
    this.mapping = loader.mapping;
    this.stored = stored;
    this.seen = mapping.encode(stored.object());
    for (MappedRelation link : mapping.links()) {
      seenLinks.put(link.name(), Optional.ofNullable(link.property().valueIn(stored.object())));
    }
  }

  /** Returns a value of the stored object as its class writes it. */
  Value seen(String field) {
    return seen.getOrDefault(field, Value.NULL);
  }

  /** Returns whether an object that was read earlier still shows the stored state. */
  boolean isStateOf(T read) {
    Map<String, Value> values = new HashMap<>(seen);
    Map<String, Value> earlier = mapping.encode(read);
    // A default such as the current time differs at each read.
    values.replaceAll((field, value) ->
        showsDefault(field)
                && !mapping.absent().aliases().containsValue(field)
                && !mapping.type().isRecord()
            ? earlier.getOrDefault(field, value)
            : value);
    return mapping.links().stream().allMatch(link -> hasSameLink(link, read))
        && (values.equals(earlier) || isReadBack(read, values));
  }

  boolean hasSameLink(MappedRelation link, T object) {
    Object target = link.property().valueIn(object);
    return Optional.ofNullable(target).equals(seenLinks.get(link.name()))
        || (target instanceof ToOne<?> read
            && stored
                .value(link.linkField())
                .equals(
                    Value.text(read.docId().isEmpty() ? String.valueOf(read.id()) : read.docId())));
  }

  /**
   * Returns whether an object names an ID anew, whose stored link leads to a deleted predecessor.
   */
  boolean renewsLink(MappedRelation link, T object) {
    return link.property().valueIn(object) instanceof ToOne<?> given
        && given.docId().isEmpty()
        && seenLinks.getOrDefault(link.name(), Optional.empty()).orElse(null)
            instanceof ToOne<?> read
        && !stored.value(link.linkField()).equals(Value.text(read.docId()));
  }

  /** Returns the new values of the changed fields, without links. Counters are totals. */
  Map<String, Value> to(T object, Map<String, Value> values) {
    Map<String, Value> changes = new HashMap<>();
    for (MappedField field : mapping.fields()) {
      Value value = values.getOrDefault(field.name(), Value.NULL);
      if (!value.equals(seen(field.name())) || hasChangingDefault(field.name())) {
        try {
          changes.put(
              field.name(), withUnmerged(field, withUnknownParts(field.name(), object, values)));
        } catch (DefraException rejected) {
          throw rejected.code() == ErrorCode.INVALID_VALUE
              ? rejected.with("Field", field.name())
              : rejected;
        }
      }
    }
    if (!changes.isEmpty()) {
      keepDerivedDefaults(object, values, changes);
    }
    return changes;
  }

  /** Also writes the unset fields whose defaults would follow the changed values. */
  private void keepDerivedDefaults(
      T object, Map<String, Value> values, Map<String, Value> changes) {
    values.forEach((field, value) -> {
      if (!value.isNull()
          && stored.value(field).isNull()
          && !changes.containsKey(field)
          && !mapping.absent().aliases().containsValue(field)) {
        Map<String, Value> others = new HashMap<>(values);
        others.remove(field);
        if (!isReadBack(object, others)) {
          changes.put(field, value);
        }
      }
    });
  }

  private boolean showsDefault(String field) {
    return stored.value(field).isNull()
        && !seen(field).isNull()
        && mapping.absent().defaulted().contains(field);
  }

  /** Returns whether an unset field has another value at each read, such as a random ID. */
  private boolean hasChangingDefault(String field) {
    return showsDefault(field)
        && !seen(field)
            .equals(mapping.encode(loader.load(store, stored.row()).object()).get(field));
  }

  /**
   * A write ends all concurrent versions of its field, so it must include those that the resolver
   * has not merged yet.
   */
  private Value withUnmerged(MappedField field, Value changed) {
    if (!ConflictMerger.isMergeable(field) || !store.isMerging(mapping.name())) {
      return changed;
    }
    return new ThreeWayMerge()
        .of(
            stored.value(field.name()),
            changed,
            new ConflictMerger(store, loader).merged(stored.row(), field));
  }

  private Value withUnknownParts(String field, T object, Map<String, Value> values) {
    Value changed = values.getOrDefault(field, Value.NULL);

    if (!(changed instanceof Value.Fields || changed instanceof Value.Items)
        && stored.value(field).isNull()) {
      return changed;
    }
    Function<Predicate<String>, Value> keeping =
        isKept -> {
          var parts = new UnknownParts(isKept, mapping::renamedFrom, mapping.typeProperties());
          values.forEach((other, value) -> {
            if (!other.equals(field)) {
              parts.noteOtherField(stored.value(other), seen(other), value);
            }
          });
          Value kept =
              parts.keep(
                  stored.value(field).isNull() ? seen(field) : stored.value(field),
                  seen(field),
                  changed);
          if (parts.hasGuessed() && guessedFields.add(field)) {
            LOG.atWarn()
                .addKeyValue("Collection", mapping.name())
                .addKeyValue("DocID", stored.row().docId())
                .addKeyValue("Field", field)
                .log(
                    "Nested objects have properties of another version, which may now be on the wrong object."
                        + " Give the objects a property named id");
          }
          return kept;
        };
    Set<String> unknown = new HashSet<>();
    Value complete =
        keeping.apply(name -> {
          unknown.add(name);
          return true;
        });
    if (complete.equals(changed) || isReadBack(object, values, field, complete)) {
      return complete;
    }
    // A property that changes the object is known after all, as to a setter without a getter.
    unknown.removeIf(name -> !isReadBack(object, values, field, keeping.apply(name::equals)));
    Value reduced = keeping.apply(unknown::contains);
    if (!isReadBack(object, values, field, reduced)) {
      throw new DefraException(
          ErrorCode.INVALID_VALUE,
          "the change would destroy values of another version of the class; use that version, or first save null in this property");
    }
    return reduced;
  }

  private boolean isReadBack(T object, Map<String, Value> values, String field, Value value) {
    Map<String, Value> all = new HashMap<>(values);
    all.put(field, value);
    return isReadBack(object, all);
  }

  private boolean isReadBack(T object, Map<String, Value> values) {
    try {
      mapping.requireReadBack(object, values);
      return true;
    } catch (DefraException different) {
      return false;
    }
  }
}
