package io.defradb.fleet.yaml;

import io.defradb.fleet.description.Flow;
import io.defradb.fleet.description.Group;
import io.defradb.fleet.description.Hub;
import io.defradb.fleet.description.ListedPeer;
import io.defradb.graphql.validation.Suggestions;
import io.defradb.libp2p.address.AddressProtocol;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.text.Quotation;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads {@code hubs}, {@code groups} and {@code peers}. */
final class MemberReader {
  private static final String DEFAULT_GROUP = "default";
  private static final Pattern URL = Pattern.compile("(?i)http(s?)://([^/@]+)((?:/[\\w./-]*)?)");
  private static final Pattern HOST_PORT =
      Pattern.compile("(?:\\[([0-9a-fA-F:.]+)]|([0-9.]+)|([\\w.-]+)):(\\d+)");
  private static final Pattern UNDIALABLE =
      Pattern.compile("^/ip4/0\\.0\\.0\\.0/|^/ip6/::/|/(tcp|udp)/0(/|$)");

  private MemberReader() {}

  static List<Hub> hubs(YamlValue value) {
    Map<String, Hub> hubs = new LinkedHashMap<>();
    for (YamlValue hub : value.list()) {
      hub.allowKeys("name", "address", "addresses", "group");
      String name = hub.get("name").name();
      List<Multiaddr> addresses =
          hub.either("address", "addresses").list().stream().map(MemberReader::address).toList();
      if (hubs.put(
              name,
              new Hub(name, hub.has("group") ? hub.get("group").name() : DEFAULT_GROUP, addresses))
          != null) {
        throw hub.error("two hubs have the name " + name);
      }
    }
    return hubs.isEmpty()
        ? List.of(new Hub("hub", DEFAULT_GROUP, List.of()))
        : List.copyOf(hubs.values());
  }

  private static Multiaddr address(YamlValue value) {
    String text = value.text().matches("(?i)https?://.*") ? webSocket(value) : value.text();
    Matcher parts = HOST_PORT.matcher(text);
    boolean isHostPort = parts.matches();
    if (!isHostPort && !text.startsWith("/")) {
      throw value.error("an address is host:port, a URL or a multiaddr, not " + Quotation.of(text));
    }
    Multiaddr address =
        value.check(
            () -> Multiaddr.parse(isHostPort ? host(parts) + "/tcp/" + parts.group(4) : text));
    if (address.last().protocol() == AddressProtocol.P2P) {
      address =
          address
              .withoutLast()
              .orElseThrow(() -> value.error("the address needs a host and a port"));
    }
    if (UNDIALABLE.matcher(address.toString()).find()) {
      throw value.error(
          "devices cannot dial " + text + ": give the host and port at which they reach the hub");
    }
    return address;
  }

  /** Returns the multiaddr at which a hub with the URL of an HTTP API accepts peers. */
  private static String webSocket(YamlValue value) {
    Matcher url = URL.matcher(value.text());
    boolean isSecure = url.matches() && !url.group(1).isEmpty();
    Matcher parts =
        HOST_PORT.matcher(
            !url.matches()
                ? ""
                : url.group(2).matches(".*:\\d+")
                    ? url.group(2)
                    : url.group(2) + (isSecure ? ":443" : ":80"));
    if (!parts.matches()) {
      throw value.error(
          "the URL of a hub has the form https://HOST:PORT/PATH, where port and path are optional");
    }
    String path = url.group(3).replaceAll("^/|/$", "");
    return host(parts)
        + "/tcp/"
        + parts.group(4)
        + (isSecure ? "/tls/ws" : "/ws")
        + (path.isEmpty() ? "" : "/http-path/" + (path + "/").replace("/", "%2F"));
  }

  private static String host(Matcher parts) {
    if (parts.group(1) != null) {
      return "/ip6/" + parts.group(1);
    }
    return parts.group(2) != null ? "/ip4/" + parts.group(2) : "/dns/" + parts.group(3);
  }

  static List<Group> groups(YamlValue file, List<Hub> hubs) {
    Set<String> unlisted = new TreeSet<>(hubs.stream().map(Hub::group).toList());
    List<Group> groups = new ArrayList<>();
    boolean hasRest = false;
    for (YamlValue group : file.get("groups").map().values()) {
      if (!unlisted.remove(group.key())) {
        throw group.error(
            "no hub has the group "
                + Quotation.of(group.key())
                + "."
                + Suggestions.didYouMean(group.key(), unlisted));
      }
      Map<String, List<String>> selector = selector(group);
      if (selector.isEmpty() && hasRest) {
        throw group.error(
            "only one group can take the remaining members: give " + group.key() + " a label");
      }
      hasRest |= selector.isEmpty();
      groups.add(new Group(group.key(), selector));
    }
    for (String name : unlisted) {
      if (hasRest || !(name.equals(DEFAULT_GROUP) || (groups.isEmpty() && unlisted.size() == 1))) {
        throw file.get("hubs")
            .error("no device would use the hubs of the group " + name + ": list it under groups");
      }
      groups.add(new Group(name, Map.of()));
    }
    return groups;
  }

  /** Reads the accepted values of labels. */
  static Map<String, List<String>> selector(YamlValue labels) {
    Map<String, List<String>> selector = new TreeMap<>();
    labels
        .map()
        .forEach((label, values) -> {
          if (values.list().isEmpty()) {
            throw values.error(label + " needs a value");
          }
          selector.put(label, values.list().stream().map(YamlValue::text).toList());
        });
    return selector;
  }

  static List<ListedPeer> peers(
      YamlValue value, List<Hub> hubs, Set<String> roles, List<Flow> flows) {
    Set<String> names = new HashSet<>(hubs.stream().map(Hub::name).toList());
    Map<PeerId, ListedPeer> peers = new LinkedHashMap<>();
    for (YamlValue peer : value.list()) {
      peer.allowKeys("id", "name", "role", "labels");
      String idText = peer.get("id").text();
      PeerId id = peer.get("id").check(() -> PeerId.parse(idText));
      String name = peer.get("name").name();
      String role = peer.has("role") ? role(peer.get("role"), roles) : "";
      Map<String, String> labels = new TreeMap<>();
      peer.get("labels").map().forEach((label, text) -> labels.put(label, text.text()));
      if (!names.add(name) || peers.put(id, new ListedPeer(id, name, role, labels)) != null) {
        throw peer.error("the name or ID of the peer " + name + " is listed twice");
      }
      flows.stream()
          .filter(it -> it.role().equals(role))
          .forEach(it -> peer.get("labels").check(() -> it.filter().json(name, labels)));
    }
    return List.copyOf(peers.values());
  }

  private static String role(YamlValue role, Set<String> roles) {
    FlowReader.requireNoHub(role, role.text());
    return role.oneOf("role", roles);
  }
}
