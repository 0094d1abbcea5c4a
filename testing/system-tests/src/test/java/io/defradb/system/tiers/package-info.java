/**
 * Checks that every test belongs to a tier, and that a CI run has executed all tests of its tiers.
 */
@NullMarked
package io.defradb.system.tiers;

import org.jspecify.annotations.NullMarked;
