/**
 * Parses and validates access control policies, which define the relations and permissions of
 * resources. A {@link io.defradb.acp.policy.PolicyParser} parses a policy, {@link
 * io.defradb.acp.policy.Policy} is a valid one. The package does not depend on documents, actors or
 * the store.
 */
@NullMarked
package io.defradb.acp.policy;

import org.jspecify.annotations.NullMarked;
