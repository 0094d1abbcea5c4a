package io.defradb.fleet.signed;

import io.defradb.libp2p.peer.PeerId;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A node that belongs to a fleet.
 *
 * @param did the identity that signs the node's commits; empty if it has none
 */
public record Member(
    String name, PeerId peer, String did, String role, Map<String, String> labels) {
  /** Copies the labels, sorted by name. */
  public Member {
    labels = Collections.unmodifiableMap(new TreeMap<>(labels));
  }

  /** Decodes a member. */
  public static Member of(Fields fields) {
    return new Member(
        fields.text("name"),
        fields.peer("peer"),
        fields.text("did"),
        fields.text("role"),
        labelsOf(fields.fields("labels")));
  }

  /** Encodes the member. */
  public Fields toFields() {
    return new Fields()
        .put("name", name)
        .put("peer", peer)
        .put("did", did)
        .put("role", role)
        .put("labels", toFields(labels));
  }

  /** Encodes labels. */
  public static Fields toFields(Map<String, String> labels) {
    var fields = new Fields();
    labels.forEach(fields::put);
    return fields;
  }

  /** Decodes labels. */
  public static Map<String, String> labelsOf(Fields fields) {
    return fields.keys().stream().collect(Collectors.toMap(key -> key, fields::text));
  }
}
