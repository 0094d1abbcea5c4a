package io.defradb.schema.rule;

import java.util.ArrayList;
import java.util.List;

/**
 * Validates collection definitions when a schema is added, patched or activated, by running the
 * validation rules for that operation. All rules run in a fixed order, and all errors are reported
 * together, one per line. Safe for use by many threads if its {@link PolicyCheck} is.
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
          ChangeRules::protectedEmbeddingsStay);

  /** Rules that are applied only if there are no other errors. */
  private static final List<Rule> TYPES =
      List.of(FieldRules::canBecomeType, CollectionRules::onlyViewsAreEmbedded);

  private final List<Rule> always;

  public SchemaValidator(PolicyCheck policyCheck) {
    this.always =
        List.of(
            CollectionRules::namesDiffer,
            RelationRules::pointsToKnownType,
            RelationRules::secondaryPairsUp,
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
   * @throws io.defradb.error.DefraException INVALID_SCHEMA with all errors
   */
  public void checkNew(List<Definition> after, List<Definition> before) {
    var types = new ArrayList<>(TYPES);
    types.add(RelationRules::sidesAreTwo);
    check(List.of(), types, after, before);
  }

  /**
   * Validates a new version of a schema.
   *
   * @param after the new version, then the active versions with other names
   */
  public void checkSchemaPatch(List<Definition> after, List<Definition> before) {
    check(CHANGES, TYPES, after, before);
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
    check(changes, types, after, before);
  }

  /** Validates a change of active versions, each of which is valid on its own. */
  public static void checkActivation(List<Definition> after) {
    var then = new Definitions(after);
    run(
        List.of(CollectionRules::namesDiffer),
        List.of(CollectionRules::relationsHaveActiveTypes),
        then,
        then);
  }

  private void check(
      List<Rule> changes, List<Rule> types, List<Definition> after, List<Definition> before) {
    var then = new Definitions(after);
    var now = new Definitions(before);
    run(changes, always, then, now);
    run(types, List.of(), then, now);
  }

  private static void run(
      List<Rule> first, List<Rule> second, Definitions after, Definitions before) {
    var validationErrors = new ValidationErrors();
    first.forEach(rule -> rule.check(after, before, validationErrors));
    second.forEach(rule -> rule.check(after, before, validationErrors));
    validationErrors.throwAny();
  }
}
