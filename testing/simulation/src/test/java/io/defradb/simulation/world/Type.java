package io.defradb.simulation.world;

import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Stream;

/** A type of documents with its flow, as the operator's newest file describes it. */
public final class Type {
  public static final String SITE = "site";

  /** A register to which each write gives a new value. */
  public static final String STATE = "state";

  /** A register with two values, so that concurrent commits share their field blocks. */
  public static final String MODE = "mode";

  public static final String COUNT = "count";
  public static final String LOAD = "load";

  /** The prefix of the fields that rollouts add. */
  public static final String ADDED = "added";

  public final String name;

  /** The declarations of the fields, by name. */
  public final Map<String, String> fields = new LinkedHashMap<>();

  /** The flows of the earlier files that were applied. */
  final Set<Flow> formerFlows = new LinkedHashSet<>();

  public Flow flow;
  public String directive = "";

  /** Whether devices receive only the documents that they use. */
  public boolean isOnDemand;

  /** Whether devices keep at most 1 MB of it. */
  public boolean hasSizeLimit;

  /** Whether all features may change its documents, and not only the one that has added it. */
  public boolean isShared = true;

  /** The field by which applications find its documents; empty if they have no key. */
  public String key = "";

  Type(String name, Flow flow) {
    this.name = name;
    this.flow = flow;
    fields.put(SITE, "String");
    fields.put(STATE, "Int");
    fields.put(MODE, "Int");
  }

  /** Returns the flows that some member may have followed. */
  public Stream<Flow> allFlows() {
    return Stream.concat(formerFlows.stream(), Stream.of(flow)).distinct();
  }

  public boolean hasFlowChanged() {
    return allFlows().count() > 1;
  }

  public static boolean isAdded(String field) {
    return field.startsWith(ADDED);
  }

  /**
   * Returns whether a node may apply a field after its commit, when it gets its key or declaration.
   */
  public boolean canBeLate(String field) {
    return isAdded(field) || isProtected(field);
  }

  boolean isIntCounter(String field) {
    return fields.getOrDefault(field, "").startsWith("Int @crdt");
  }

  public boolean isProtected(String field) {
    return fields.getOrDefault(field, "").contains("@permission");
  }

  String sdl() {
    var sdl = new StringJoiner(" ", "type " + name + " " + directive + " { ", " }");
    fields.forEach((field, declaration) -> sdl.add(field + ": " + declaration));
    return sdl.toString();
  }

  @Override
  public String toString() {
    return name;
  }
}
