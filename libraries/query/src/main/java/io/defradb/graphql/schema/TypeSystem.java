package io.defradb.graphql.schema;

import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.TypeRef;
import io.defradb.schema.CollectionVersion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The complete GraphQL schema generated from the database's active collections, used to validate
 * requests and to serve introspection. Immutable; safe for use by many threads.
 */
public final class TypeSystem {
  private final Map<String, TypeDef> types = new TreeMap<>();
  private final Map<String, TypeDef.Directive> directives = new LinkedHashMap<>();
  private final Map<String, CollectionVersion> collections = new LinkedHashMap<>();
  private final Map<String, Map<String, Member>> members = new HashMap<>();
  private final TypeDef.ObjectType query;
  private final TypeDef.ObjectType mutation;
  private final TypeDef.ObjectType subscription;

  /**
   * Generates the types.
   *
   * @param active the active collection versions
   */
  public TypeSystem(List<CollectionVersion> active) {
    this(active, name -> true);
  }

  private TypeSystem(List<CollectionVersion> active, Predicate<String> isMemberShown) {
    var byId = new HashMap<String, CollectionVersion>();
    for (CollectionVersion collection : active) {
      collections.put(collection.name(), collection);
      byId.put(collection.collectionId(), collection);
    }
    own(!active.isEmpty()).forEach(this::add);
    if (active.stream().anyMatch(BucketTypes::applyTo)) {
      BucketTypes.types().forEach(this::add);
    }
    if (hasDecimals(active)) {
      OperatorTypes.decimals().forEach(this::add);
    }
    BaseTypes.directives().forEach(it -> directives.put(it.name(), it));
    var reader = new Members(byId);
    for (CollectionVersion collection : active) {
      Map<String, Member> own = reader.of(collection);
      own.keySet().removeIf(isMemberShown.negate());
      members.put(collection.name(), own);
      CollectionTypes.of(collection, own.values()).forEach(this::add);
    }
    List<CollectionVersion> asked = active.stream().filter(it -> !it.isEmbeddedOnly()).toList();
    query = RootTypes.query(asked);
    mutation = RootTypes.mutation(asked);
    subscription = RootTypes.subscription(asked);
    List.of(query, mutation, subscription).forEach(this::add);
  }

  /**
   * Returns the types for introspection. Clients reject the whole schema if a collection or field
   * has a name that GraphQL reserves, so such names are omitted. They can come from a store of an
   * earlier version or from another node.
   */
  public TypeSystem forClients() {
    boolean hasReserved =
        collections.keySet().stream().anyMatch(ReservedNames::isOfGraphql)
            || members.values().stream()
                .anyMatch(own -> own.keySet().stream().anyMatch(ReservedNames::isOfGraphql));
    if (!hasReserved) {
      return this;
    }
    return new TypeSystem(
        collections.values().stream()
            .filter(collection -> !ReservedNames.isOfGraphql(collection.name()))
            .toList(),
        name -> !ReservedNames.isOfGraphql(name));
  }

  /**
   * Returns whether the types of decimals are needed. Without them, the types are the Go node's.
   */
  static boolean hasDecimals(Collection<CollectionVersion> collections) {
    return collections.stream().anyMatch(it -> !it.identity().decimals().isEmpty());
  }

  /** Returns the types that do not depend on which collections exist. */
  private static List<TypeDef> own(boolean hasCollections) {
    var types = new ArrayList<>(BaseTypes.types(hasCollections));
    types.addAll(MetaTypes.types());
    if (hasCollections) {
      types.addAll(OperatorTypes.elementFilters());
    }
    return types;
  }

  /** Returns the types of a node that has collections, without those of the collections. */
  static List<TypeDef> own() {
    List<TypeDef> types = own(true);
    types.addAll(
        List.of(
            RootTypes.query(List.of()),
            RootTypes.mutation(List.of()),
            RootTypes.subscription(List.of())));
    return types;
  }

  private void add(TypeDef type) {
    types.put(type.name(), type);
  }

  /** Returns the types, sorted by name. */
  public Collection<TypeDef> types() {
    return Collections.unmodifiableCollection(types.values());
  }

  /** Returns the directives in the order of the Go node's introspection responses. */
  public Collection<TypeDef.Directive> directives() {
    return Collections.unmodifiableCollection(directives.values());
  }

  public @Nullable TypeDef type(String name) {
    return types.get(name);
  }

  /** Returns the named type inside all lists and exclamation marks; null if unknown. */
  public @Nullable TypeDef base(TypeRef type) {
    return types.get(type.baseName());
  }

  public TypeDef.@Nullable Directive directive(String name) {
    return directives.get(name);
  }

  /**
   * Returns a directive that SDL can use. Introspection omits {@code @permission}, {@code @key},
   * {@code @generated}, {@code @decimal} and {@code @logical}, so that its response equals the Go
   * node's.
   */
  public TypeDef.@Nullable Directive sdlDirective(String name) {
    if (name.equals("permission")) {
      return BaseTypes.permissionDirective();
    }
    if (name.equals("logical")) {
      return BaseTypes.logicalDirective();
    }
    return name.equals("key") || name.equals("generated") || name.equals("decimal")
        ? BaseTypes.identityDirective(name)
        : directive(name);
  }

  /** Returns the root type of an operation. */
  public TypeDef.ObjectType root(Document.Operation.Kind kind) {
    return switch (kind) {
      case QUERY -> query;
      case MUTATION -> mutation;
      case SUBSCRIPTION -> subscription;
    };
  }

  /** Returns a field of {@code parent}, including introspection fields; null if unknown. */
  public TypeDef.@Nullable Field field(TypeDef.ObjectType parent, String name) {
    TypeDef.Field field = parent.fields().get(name);
    if (field != null || !name.startsWith("__")) {
      return field;
    }
    boolean isQuery = parent.name().equals(RootTypes.QUERY);
    return switch (name) {
      case "__typename" -> MetaTypes.TYPE_NAME;
      case "__schema" -> isQuery ? MetaTypes.SCHEMA : null;
      case "__type" -> isQuery ? MetaTypes.TYPE : null;
      default -> null;
    };
  }

  /**
   * Returns the fields of a collection by name, without {@code _docID}; empty if the collection is
   * unknown.
   */
  public Map<String, Member> members(String collection) {
    return members.getOrDefault(collection, Map.of());
  }
}
