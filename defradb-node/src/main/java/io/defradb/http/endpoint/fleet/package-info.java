/**
 * HTTP endpoints below {@code /api/v0/fleet}, which create, change and show a fleet. Entry point:
 * {@link io.defradb.http.endpoint.fleet.FleetEndpoints}.
 */
@NullMarked
package io.defradb.http.endpoint.fleet;

import org.jspecify.annotations.NullMarked;
