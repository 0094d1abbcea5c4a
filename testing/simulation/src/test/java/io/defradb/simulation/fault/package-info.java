/** The faults that a run can suffer, each as a {@code Feature}. */
@NullMarked
package io.defradb.simulation.fault;

import org.jspecify.annotations.NullMarked;
