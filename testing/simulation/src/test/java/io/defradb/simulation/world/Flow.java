package io.defradb.simulation.world;

import org.jspecify.annotations.Nullable;

/**
 * The way in which a type flows between devices and hubs.
 *
 * @param isFiltered whether only the documents of a device's site flow
 */
public record Flow(boolean isUp, boolean isDown, boolean isFiltered) {
  public static final Flow UP = new Flow(true, false, false);
  public static final Flow DOWN = new Flow(false, true, false);
  public static final Flow BOTH = new Flow(true, true, false);

  public Flow filtered() {
    return new Flow(isUp, isDown, true);
  }

  /** Returns whether the filter of a device selects a document of a site. */
  public boolean selects(String deviceSite, @Nullable Object documentSite) {
    return !isFiltered || deviceSite.equals(documentSite);
  }

  String direction() {
    return isUp && isDown ? "both" : isUp ? "up" : "down";
  }
}
