/**
 * The rule-based query optimizer, whose rules rewrite a plan to return the same rows in the same
 * order with less work. Each rule is one class. {@link io.defradb.query.rule.PlanRules} is the
 * entry point. They run without I/O.
 */
@NullMarked
package io.defradb.query.rule;

import org.jspecify.annotations.NullMarked;
