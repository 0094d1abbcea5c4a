/**
 * Sends generated inputs to every component that receives bytes from outside: {@link
 * io.defradb.fuzz.FuzzTest} for some seconds in the slow tier, {@link io.defradb.fuzz.LongFuzz}
 * with Jazzer for any time. A target implements {@link io.defradb.fuzz.FuzzTarget}. Findings become
 * tests beside the corrected code.
 */
@NullMarked
package io.defradb.fuzz;

import org.jspecify.annotations.NullMarked;
