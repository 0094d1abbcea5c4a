package io.defradb.graphql.validation;

import io.defradb.graphql.syntax.Document;
import io.defradb.graphql.syntax.Node;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The graph of spreads between the fragments of a GraphQL request, used in validation to find
 * cycles and reachable fragments. It is traversed without recursion, because a chain of fragments
 * can be as long as the request.
 */
final class FragmentGraph {
  private final Map<String, Document.Fragment> fragments;
  private final Map<String, Set<String>> spreads = new LinkedHashMap<>();

  FragmentGraph(Map<String, Document.Fragment> fragments) {
    this.fragments = fragments;
    fragments.forEach((name, fragment) -> spreads.put(name, spreads(fragment.children())));
  }

  /** Returns the fragments that {@code nodes} use, directly or indirectly. */
  Collection<Document.Fragment> reachable(List<Node> nodes) {
    var reached = new LinkedHashMap<String, Document.Fragment>();
    Deque<String> open = new ArrayDeque<>(spreads(nodes));
    while (!open.isEmpty()) {
      String name = open.remove();
      Document.Fragment fragment = fragments.get(name);
      if (fragment != null && reached.putIfAbsent(name, fragment) == null) {
        open.addAll(spreads.getOrDefault(name, Set.of()));
      }
    }
    return reached.values();
  }

  private static Set<String> spreads(List<Node> nodes) {
    var names = new LinkedHashSet<String>();
    var open = new ArrayDeque<List<Node>>();
    open.add(nodes);
    while (!open.isEmpty()) {
      for (Node node : open.remove()) {
        switch (node) {
          case Node.Spread spread -> names.add(spread.fragment());
          case Node.Inline inline -> open.add(inline.children());
          case Node.Field field when field.children() != null -> open.add(field.children());
          case Node.Field _ -> {}
        }
      }
    }
    return names;
  }

  /** Returns a message for every spread that closes a cycle. */
  List<String> cycles() {
    var messages = new ArrayList<String>();
    var done = new HashSet<String>();
    for (String name : spreads.keySet()) {
      if (!done.contains(name)) {
        walk(name, done, messages);
      }
    }
    return messages;
  }

  private void walk(String start, Set<String> done, List<String> messages) {
    var path = new ArrayList<String>();
    var places = new HashMap<String, Integer>();
    var open = new ArrayDeque<Iterator<String>>();
    enter(start, path, places, open);
    while (!open.isEmpty()) {
      Iterator<String> current = open.element();
      if (!current.hasNext()) {
        open.pop();
        String left = path.removeLast();
        places.remove(left);
        done.add(left);
        continue;
      }
      String next = current.next();
      Integer place = places.get(next);
      if (place != null) {
        messages.add(message(next, path.subList(place + 1, path.size())));
      } else if (spreads.containsKey(next) && !done.contains(next)) {
        enter(next, path, places, open);
      }
    }
  }

  private void enter(
      String name, List<String> path, Map<String, Integer> places, Deque<Iterator<String>> open) {
    places.put(name, path.size());
    path.add(name);
    open.push(spreads.getOrDefault(name, Set.of()).iterator());
  }

  private static String message(String name, List<String> via) {
    String through = via.isEmpty() ? "" : " via " + String.join(", ", via);
    return "Cannot spread fragment \"" + name + "\" within itself" + through + ".";
  }
}
