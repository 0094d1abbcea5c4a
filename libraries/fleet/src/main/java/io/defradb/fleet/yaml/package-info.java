/** Parses and validates {@code fleet.yaml}. Start at {@link io.defradb.fleet.yaml.FleetFile}. */
@NullMarked
package io.defradb.fleet.yaml;

import org.jspecify.annotations.NullMarked;
