package io.defradb.fleet.peer;

import io.defradb.fleet.description.Description;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.state.FleetState;
import io.defradb.multiformats.Bytes;

/**
 * A summary of a member's records, by which its peers see whether they have newer records.
 *
 * @param charter the fingerprint of the charter
 * @param description the fingerprint of the description; empty if there is none
 * @param revocations the digest of the revocations
 * @param assignments the digest of the assignments; empty if there are none
 */
record Inventory(
    Bytes charter,
    long descriptionNumber,
    Bytes description,
    Bytes revocations,
    Bytes assignments) {
  /** Lacks everything. */
  static final Inventory EMPTY =
      new Inventory(Bytes.EMPTY, 0, Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY);

  static Inventory of(FleetState state) {
    Signed<Description> description = state.signedDescription();
    return new Inventory(
        state.signedCharter().fingerprint(),
        state.descriptionNumber(),
        description == null ? Bytes.EMPTY : description.fingerprint(),
        state.revocations().records().digest(),
        state.assignments().all().isEmpty() ? Bytes.EMPTY : state.assignments().digest());
  }

  static Inventory read(Fields message) {
    return new Inventory(
        message.bytes("c"),
        message.number("n"),
        message.bytes("d"),
        message.bytes("r"),
        message.has("g") ? message.bytes("g") : Bytes.EMPTY);
  }

  Fields addTo(Fields message) {
    return message
        .put("c", charter)
        .put("n", descriptionNumber)
        .put("d", description)
        .put("r", revocations)
        .put("g", assignments.isEmpty() ? null : assignments);
  }

  boolean hasNewerDescriptionThan(Inventory other) {
    return descriptionNumber == other.descriptionNumber
        ? description.compareTo(other.description) > 0
        : descriptionNumber > other.descriptionNumber;
  }

  /** Returns whether a member with this inventory may have a record that another member lacks. */
  boolean mayOffer(Inventory other) {
    return hasNewerDescriptionThan(other)
        || !charter.equals(other.charter)
        || !revocations.equals(other.revocations)
        || mayOfferAssignments(other);
  }

  boolean mayOfferAssignments(Inventory other) {
    return !assignments.isEmpty() && !assignments.equals(other.assignments);
  }
}
