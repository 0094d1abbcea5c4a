package io.defradb.fleet.hub;

import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetStore;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.time.Instant;
import java.util.Map;

/**
 * An invitation as the issuing hub stores it.
 *
 * @param id the hash of the secret
 * @param name empty = derived for each member
 */
record StoredInvitation(
    Bytes id, String name, String role, Map<String, String> labels, long usesLeft, Instant expiry) {
  static Bytes idOf(Bytes secret) {
    return Bytes.wrap(Sha256.hash(secret.unsafeArray()));
  }

  static StoredInvitation of(Fields fields) {
    return new StoredInvitation(
        fields.bytes("id"),
        fields.text("name"),
        fields.text("role"),
        Member.labelsOf(fields.fields("labels")),
        fields.number("usesLeft"),
        fields.time("expiry"));
  }

  StoredInvitation used() {
    return new StoredInvitation(id, name, role, labels, usesLeft - 1, expiry);
  }

  FleetStore.Change toChange() {
    Fields fields =
        new Fields()
            .put("id", id)
            .put("name", name)
            .put("role", role)
            .put("labels", Member.toFields(labels))
            .put("usesLeft", usesLeft)
            .put("expiry", expiry);
    return new FleetStore.Change(FleetStore.Table.INVITATION, id, fields);
  }
}
