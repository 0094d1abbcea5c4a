/**
 * Parses access control policies in the JSON or YAML format of DefraDB v0.19. {@link
 * io.defradb.v019.policy.PolicyText} is the entry point.
 */
@NullMarked
package io.defradb.v019.policy;

import org.jspecify.annotations.NullMarked;
