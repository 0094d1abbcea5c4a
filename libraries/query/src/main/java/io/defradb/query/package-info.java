/**
 * The query engine: executes parsed requests on one transaction, for one principal, and writes the
 * response as JSON. {@link io.defradb.query.RequestRunner} is the entry point. A request is planned
 * ({@code plan}), the plan is optimized ({@code rule}) and executed by pull-based operators ({@code
 * operator}). This package does not depend on GraphQL syntax, HTTP or storage, and never commits.
 */
@NullMarked
package io.defradb.query;

import org.jspecify.annotations.NullMarked;
