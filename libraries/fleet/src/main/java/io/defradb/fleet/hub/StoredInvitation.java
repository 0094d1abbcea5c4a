package io.defradb.fleet.hub;

import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.Member;
import io.defradb.fleet.state.FleetStore;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.Map;

/**
 * An invitation as the issuing hub stores it.
 *
 * @param id the hash of the secret
 * @param name empty = derived for each member
 * @param uses the number of members that it admits; {@link Long#MAX_VALUE} if that was not stored
 * @param issuedMillis the time of its issue since 1970; 0 if that was not stored
 */
record StoredInvitation(
    Bytes id,
    String name,
    String role,
    Map<String, String> labels,
    long uses,
    long usesLeft,
    long issuedMillis,
    Instant expiry) {
  static StoredInvitation of(Fields fields) {
    return new StoredInvitation(
        fields.bytes("id"),
        fields.text("name"),
        fields.text("role"),
        Member.labelsOf(fields.fields("labels")),
        fields.has("uses") ? fields.number("uses") : Long.MAX_VALUE,
        fields.number("usesLeft"),
        fields.has("issued") ? fields.number("issued") : 0,
        fields.time("expiry"));
  }

  StoredInvitation used() {
    return new StoredInvitation(id, name, role, labels, uses, usesLeft - 1, issuedMillis, expiry);
  }

  FleetStore.Change toChange() {
    Fields fields =
        new Fields()
            .put("id", id)
            .put("name", name)
            .put("role", role)
            .put("labels", Member.toFields(labels))
            .put("uses", uses)
            .put("usesLeft", usesLeft)
            .put("issued", issuedMillis)
            .put("expiry", expiry);
    return new FleetStore.Change(FleetStore.Table.INVITATION, id, fields);
  }
}
