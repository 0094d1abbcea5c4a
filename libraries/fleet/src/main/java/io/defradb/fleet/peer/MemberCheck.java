package io.defradb.fleet.peer;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.signed.SignedRecord;
import io.defradb.fleet.state.FleetState;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Decides whether a peer is a member. All methods throw {@code FORBIDDEN} with the reason. */
record MemberCheck(Membership membership) {
  static final String REVOKED = "the member has been revoked";

  /**
   * Checks the certificate that a peer shows, and returns it if it is valid.
   *
   * @param shown {@code null} = none
   */
  @Nullable Signed<Certificate> verify(PeerId peer, @Nullable SignedRecord shown) {
    FleetState state = membership.records().require();
    Signed<Certificate> certificate =
        shown != null && state.charter().isSignedByHub(shown, SignedRecord.Kind.CERTIFICATE)
            ? Signed.decode(shown, Certificate::decode)
            : null;
    if (certificate != null && !certificate.value().member().peer().equals(peer)) {
      throw rejection("the certificate belongs to another peer key; join with a new token");
    }
    if (certificate != null && state.isHub()) {
      // The issuer may have failed before it could report the device to this hub.
      var device = new RegisteredDevice(certificate.value(), Bytes.EMPTY, null);
      membership.registry().merge(List.of(device));
    }
    require(state, peer, certificate);
    if (certificate != null && !state.isHub()) {
      membership.directory().addNeighbour(certificate.value().member());
    }
    return certificate;
  }

  /**
   * Checks a peer whose certificate has been verified. A hub accepts an expired certificate of a
   * device that it knows, and renews it.
   */
  void require(FleetState state, PeerId peer, @Nullable Signed<Certificate> certificate) {
    if (state.member().isEmpty()) {
      throw rejection("the other node is no longer a member of the fleet");
    }
    if (state.isRevoked(peer)) {
      throw rejection(REVOKED);
    }
    if (state.isHub(peer) || (state.isHub() && membership.registry().find(peer).isPresent())) {
      return;
    }
    if (state.isHub() || certificate == null || !state.isHub(certificate.record().issuer())) {
      throw rejection("the peer is not a member of the fleet");
    }
    Instant expiry = certificate.value().expiry();
    if (!now(state).isBefore(expiry)) {
      throw rejection("the certificate has expired, or a clock is wrong; a hub renews certificates")
          .with("Expiry", expiry);
    }
  }

  /** Returns the time, but no time before this node's own certificate was issued. */
  private Instant now(FleetState state) {
    Instant now = membership.clock().instant();
    Signed<Certificate> own = state.certificate();
    return own != null && own.value().issued().isAfter(now) ? own.value().issued() : now;
  }

  static DefraException rejection(String text) {
    return new DefraException(ErrorCode.FORBIDDEN, text);
  }
}
