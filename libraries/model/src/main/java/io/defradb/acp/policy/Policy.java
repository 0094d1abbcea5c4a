package io.defradb.acp.policy;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A validated access control policy, which defines resource types, the relations that users can
 * have to them, and the permissions that those relations grant. Immutable.
 */
public final class Policy {
  /** The relation of the principal that registered the object; no other can have it. */
  public static final String OWNER = Resource.OWNER;

  private static final int CHARACTERS_MAX = 1 << 20;
  private static final int STEPS_MAX = 1000;
  private static final int NUMBERS_TRIED = 10_000;

  private final PolicyDraft draft;
  private final String id;
  private final Map<String, Map<String, Expression>> permissions;

  private Policy(PolicyDraft draft, String id) {
    this.draft = draft;
    this.id = id;
    this.permissions = PolicyRules.check(draft, id);
  }

  /** Assigns the number of a new policy. */
  @FunctionalInterface
  public interface Numbers {
    long next();
  }

  /**
   * Parses and validates a policy, see {@link #of}.
   *
   * @throws DefraException INVALID_ARGUMENT, TOO_LARGE
   */
  public static Policy read(String text, PolicyParser parser, Numbers numbers) {
    if (text.length() > CHARACTERS_MAX) {
      throw new DefraException(
          ErrorCode.TOO_LARGE, "a policy is too long", "MaxCharacters", CHARACTERS_MAX);
    }
    return of(parser.parse(text), numbers);
  }

  /**
   * Validates a policy. A number is assigned as soon as the outline is valid, and is used up even
   * if the rest is invalid.
   *
   * @throws DefraException INVALID_ARGUMENT
   */
  public static Policy of(PolicyDraft draft, Numbers numbers) {
    PolicyRules.checkOutline(draft);
    return new Policy(draft, draft.id(numbers.next()));
  }

  /**
   * Returns the number that a policy had in the store that created its ID; empty if the ID belongs
   * to another text.
   *
   * @throws DefraException INVALID_ARGUMENT if the text is not a policy
   */
  public static OptionalInt number(String text, String id, PolicyParser parser) {
    PolicyDraft draft = read(text, parser, () -> 0).draft;
    for (int number = 1; number <= NUMBERS_TRIED; number++) {
      if (draft.id(number).equals(id)) {
        return OptionalInt.of(number);
      }
    }
    return OptionalInt.empty();
  }

  /** Returns the ID in lower hex. */
  public String id() {
    return id;
  }

  public boolean hasResource(String resource) {
    return draft.resources().containsKey(resource);
  }

  public boolean hasRelation(String resource, String relation) {
    return hasResource(resource) && resource(resource).relations().containsKey(relation);
  }

  /** Returns whether the relation can be granted to actors, and so also to all of them. */
  public boolean isForActors(String resource, String relation) {
    return hasRelation(resource, relation)
        && relation(resource, relation).types().contains(draft.actor());
  }

  /**
   * Returns whether actors with the relation {@code manager} may grant and revoke {@code managed}.
   */
  public boolean manages(String resource, String manager, String managed) {
    return manager.equals(OWNER) || relation(resource, manager).manages().contains(managed);
  }

  /** Returns the relations of an existing resource. */
  public Set<String> relations(String resource) {
    return resource(resource).relations().keySet();
  }

  /**
   * Returns whether an actor has a permission; an undefined one is never granted.
   *
   * @param hasRelation whether the actor has the relation of that name to the object
   */
  public boolean isGranted(String resource, String permission, Predicate<String> hasRelation) {
    var question = new Question(resource, hasRelation);
    return question.isGranted(permission) && question.steps <= STEPS_MAX;
  }

  /**
   * Returns whether a relation takes a permission away, as {@code banned} in {@code reader -
   * banned} does.
   */
  public boolean isSubtracted(String resource, String relation) {
    Map<String, Expression> expressions = permissions.getOrDefault(resource, Map.of());
    Set<String> subtracted = new HashSet<>();
    Deque<Expression> open = new ArrayDeque<>();
    expressions.values().forEach(expression -> expression.subtracted().forEach(open::add));
    while (!open.isEmpty()) {
      if (open.remove() instanceof Expression.Named named && subtracted.add(named.name())) {
        Stream.ofNullable(expressions.get(named.name()))
            .flatMap(Expression::leaves)
            .forEach(open::add);
      }
    }
    return subtracted.contains(relation);
  }

  /**
   * Evaluates permissions that refer to others. The work can double with each reference, so a
   * permission that takes more than {@value #STEPS_MAX} steps is denied.
   */
  private final class Question {
    private final String resource;
    private final Predicate<String> hasRelation;
    private final Set<String> asked = new HashSet<>();
    private int steps;

    Question(String resource, Predicate<String> hasRelation) {
      this.resource = resource;
      this.hasRelation = hasRelation;
    }

    boolean isGranted(String permission) {
      Expression expression = permissions.getOrDefault(resource, Map.of()).get(permission);
      if (expression == null || !asked.add(permission)) { // a cycle grants nothing
        return false;
      }
      boolean isGranted = expression.test(this::holds);
      asked.remove(permission);
      return isGranted;
    }

    private boolean holds(String name) {
      if (++steps > STEPS_MAX) {
        return false;
      }
      return resource(resource).relations().containsKey(name)
          ? hasRelation.test(name)
          : isGranted(name);
    }
  }

  /**
   * Checks that {@code resource} can protect documents: it has all {@code required} permissions,
   * and its owners have them.
   *
   * @throws DefraException INVALID_SCHEMA
   */
  public void requireInterface(String resource, List<String> required) {
    required.forEach(interfaceOf(resource)::requireOwner);
  }

  /** Throws INVALID_SCHEMA unless an existing resource defines a permission. */
  public void requirePermission(String resource, String permission) {
    interfaceOf(resource).require(permission);
  }

  private ResourceInterface interfaceOf(String resource) {
    return new ResourceInterface(
        id, resource, hasResource(resource) ? resource(resource).permissions() : null);
  }

  private Resource resource(String name) {
    Resource resource = draft.resources().get(name);
    if (resource == null) {
      throw new IllegalArgumentException("no resource " + name);
    }
    return resource;
  }

  private Resource.Relation relation(String resource, String name) {
    Resource.Relation relation = resource(resource).relations().get(name);
    if (relation == null) {
      throw new IllegalArgumentException("no relation " + name);
    }
    return relation;
  }
}
