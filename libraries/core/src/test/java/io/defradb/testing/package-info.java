/**
 * Shared by the tests of all modules: golden vectors, free ports, deletion of folders, and
 * timeouts.
 */
@NullMarked
package io.defradb.testing;

import org.jspecify.annotations.NullMarked;
