package io.defradb.schema.rule;

/**
 * A schema validation rule, which compares proposed collection definitions with the current ones
 * and reports errors.
 */
@FunctionalInterface
interface Rule {
  void check(Definitions after, Definitions before, ValidationErrors validationErrors);
}
