package io.defradb.benchmarks.compare;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A collection or view, with its fields and relations, in a randomly generated schema for
 * differential testing of two nodes.
 *
 * @param isView whether its rows are created from the documents of another collection
 */
record Type(String name, List<Field> fields, List<Link> links, String directives, boolean isView) {

  String sdl() {
    return Stream.concat(
            fields.stream().map(it -> it.name() + ": " + it.kind().sdl() + it.directives()),
            links.stream()
                .map(it ->
                    it.name()
                        + ": "
                        + (it.isMany() ? "[" + it.target() + "]" : it.target())
                        + it.directives()))
        .collect(Collectors.joining("\n  ", "type " + name + directives + " {\n  ", "\n}\n"));
  }

  List<Field> numbers() {
    return fields.stream().filter(it -> it.kind().isNumber()).toList();
  }

  List<Link> manyLinks() {
    return links.stream().filter(Link::isMany).toList();
  }

  /**
   * Returns whether the rows are stored. The reference loses their aliased fields, cannot group
   * them, and fails on aggregates over their arrays.
   */
  boolean isMaterialized() {
    return isView && !directives.contains("if: false");
  }
}
