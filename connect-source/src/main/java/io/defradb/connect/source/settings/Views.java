package io.defradb.connect.source.settings;

import com.fasterxml.jackson.databind.JsonNode;

/** Recognizes views, which the node lists among its collections although they have no commits. */
public final class Views {
  private Views() {}

  /** Returns whether an entry of the node's list of collections is a view. */
  public static boolean isView(JsonNode collection) {
    return collection.path("version").path("Sources").findValue("Query") != null;
  }

  /** Returns a sentence that says why a view has no topic. */
  public static String explain(String name) {
    return name + " is a view, for which the source sends no events: read its collections instead.";
  }
}
