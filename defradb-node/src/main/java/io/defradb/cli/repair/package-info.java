/**
 * The CLI commands {@code defradb verify} and {@code defradb repair}, in {@code RepairCommands}.
 */
@NullMarked
package io.defradb.cli.repair;

import org.jspecify.annotations.NullMarked;
