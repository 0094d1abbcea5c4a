package io.defradb.schema.rule;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Validates collection definitions when a schema is added, patched or activated, by running the
 * validation rules for that operation. All rules run in the order in which the Go node reports
 * errors, and all errors are reported together, one per line. Errors that the definitions had
 * before the change are ignored, so that a stored fault cannot block other changes. Safe for use by
 * many threads if its {@link PolicyCheck} is.
 */
public final class SchemaValidator {
  private static final List<Rule> CHANGES =
      List.of(
          ChangeRules::sourcesStay,
          ChangeRules::indexesStay,
          ChangeRules::fieldsStay,
          ChangeRules::policyStays,
          ChangeRules::versionIdsDiffer,
          ChangeRules::oneVersionIsActive,
          ChangeRules::collectionIdStays,
          ChangeRules::schemaIsKnown,
          ChangeRules::fieldIsKept,
          ChangeRules::fieldIsUnchanged,
          ChangeRules::fieldIsNotMoved,
          ChangeRules::nameStays);
  private static final List<Rule> COLLECTION_CHANGES =
      List.of(
          ChangeRules::nothingIsAdded,
          ChangeRules::nothingIsRemoved,
          ChangeRules::branchableStays,
          ChangeRules::identityStays,
          ChangeRules::protectedEmbeddingsStay);

  /** Rules that are applied only if there are no other errors, as in the Go node. */
  private static final List<Rule> TYPES =
      List.of(
          FieldRules::canBecomeType,
          CollectionRules::onlyViewsAreEmbedded,
          RelationRules::targetIsNoView);

  private final PolicyCheck policyCheck;

  public SchemaValidator(PolicyCheck policyCheck) {
    this.policyCheck = policyCheck;
  }

  private List<Rule> always(Set<String> extended) {
    return List.of(
        CollectionRules::namesDiffer,
        RelationRules::pointsToKnownType,
        RelationRules.secondaryPairsUp(extended),
        RelationRules::onePrimarySide,
        CollectionRules.policyExists(policyCheck),
        FieldRules::schemaHasName,
        CollectionRules::hasName,
        RelationRules::keyIsId,
        RelationRules::manySideIsLocal,
        FieldRules::crdtIsSupported,
        FieldRules::crdtFitsKind,
        FieldRules::namesDiffer,
        RelationRules::selfIsNamedSelf,
        CollectionRules::onlyViewsAreComputed,
        CollectionRules::materializedHasNoPolicy,
        EmbeddingRules::fieldHoldsVectors,
        EmbeddingRules::sourcesAreText,
        EmbeddingRules::providerIsKnown);
  }

  /**
   * Validates new collections.
   *
   * @param after the new definitions, then the existing ones
   * @param extended names of the types that are about to get more fields, so that a relation to
   *     them may still lack its primary side
   * @throws io.defradb.error.DefraException INVALID_SCHEMA with all errors
   */
  public void checkNew(List<Definition> after, List<Definition> before, Set<String> extended) {
    var types = new ArrayList<>(TYPES);
    types.add(RelationRules::sidesAreTwo);
    check(List.of(), List.of(always(extended), types), after, before);
  }

  /**
   * Validates a new version of a schema.
   *
   * @param after the new version, then the active versions with other names
   */
  public void checkSchemaPatch(List<Definition> after, List<Definition> before) {
    check(CHANGES, List.of(always(Set.of()), TYPES), after, before);
  }

  /**
   * Validates patched descriptions.
   *
   * @param after all descriptions, active and inactive
   */
  public void checkCollectionPatch(List<Definition> after, List<Definition> before) {
    var changes = new ArrayList<>(CHANGES);
    changes.addAll(COLLECTION_CHANGES);
    var types = new ArrayList<>(TYPES);
    types.add(CollectionRules::relationsHaveActiveTypes);
    check(changes, List.of(always(Set.of()), types), after, before);
  }

  /** Validates a change of active versions, each of which is valid on its own. */
  public static void checkActivation(List<Definition> after, List<Definition> before) {
    List<Rule> rules =
        List.of(
            CollectionRules::namesDiffer,
            CollectionRules::relationsHaveActiveTypes,
            RelationRules.secondaryPairsUp(Set.of()));
    check(List.of(), List.of(rules), after, before);
  }

  /** Runs the stages in order until one finds errors. The changes are part of the first. */
  private static void check(
      List<Rule> changes,
      List<List<Rule>> stages,
      List<Definition> after,
      List<Definition> before) {
    var then = new Definitions(after);
    var now = new Definitions(before);
    var errors = new ValidationErrors();
    changes.forEach(rule -> rule.check(then, now, errors));
    for (List<Rule> stage : stages) {
      stage.forEach(rule -> rule.check(then, now, errors));
      if (!errors.isEmpty()) {
        var existing = new ValidationErrors();
        stage.forEach(rule -> rule.check(now, now, existing));
        errors.subtract(existing);
        errors.throwAny();
      }
    }
  }
}
