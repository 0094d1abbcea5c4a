/**
 * The {@code defradb} command-line program, which starts a node and queries and manages running
 * ones. {@link io.defradb.cli.Main} is its entry point; the subpackages contain one class per
 * resource. Commands use the client module to reach nodes; only {@code cli.start} depends on the
 * node itself. No other package prints.
 */
@NullMarked
package io.defradb.cli;

import org.jspecify.annotations.NullMarked;
