/**
 * The signed records of a fleet, and their encoding. Trust begins at {@link
 * io.defradb.fleet.signed.Charter}.
 */
@NullMarked
package io.defradb.fleet.signed;

import org.jspecify.annotations.NullMarked;
