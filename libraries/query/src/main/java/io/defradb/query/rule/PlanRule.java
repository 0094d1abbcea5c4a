package io.defradb.query.rule;

import io.defradb.query.plan.PlanNode;

/**
 * A query optimizer rule, which rewrites one plan node into an equivalent one with the same rows in
 * the same order. It returns the node itself if it does not apply.
 */
@FunctionalInterface
interface PlanRule {
  PlanNode apply(PlanNode node);
}
