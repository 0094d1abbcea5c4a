/**
 * Creates the JVM's AOT caches from a training run of the program, so that later starts are faster.
 * Entry point: {@link io.defradb.cli.training.TrainingCommand}.
 */
@NullMarked
package io.defradb.cli.training;

import org.jspecify.annotations.NullMarked;
