package io.defradb.fleet.hub;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.fleet.signed.Charter;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.JoinToken;
import io.defradb.fleet.signed.SignedRecord;
import io.defradb.identity.Identity;
import io.defradb.identity.PublicIdentity;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The request that a node sends to a hub in order to join.
 *
 * @param identity the node's peer ID, signed by the identity that signs its commits; {@code null}
 *     if it has no identity
 */
public record JoinRequest(
    Bytes secret, @Nullable SignedRecord identity, List<Multiaddr> addresses) {
  private static final int ADDRESSES_MAX = 16;

  /** Creates the request of a node. */
  public static JoinRequest create(
      JoinToken token, PeerId self, @Nullable Identity identity, List<Multiaddr> addresses) {
    SignedRecord proof =
        identity == null
            ? null
            : SignedRecord.sign(
                SignedRecord.Kind.IDENTITY, token.fleetId(), self.bytes(), identity.privateKey());
    return new JoinRequest(token.secret(), proof, addresses);
  }

  /** Limits the number of addresses. */
  public JoinRequest {
    addresses = addresses.stream().limit(ADDRESSES_MAX).toList();
  }

  /** Returns the DID that the peer has proven; empty if it has none. Throws {@code FORBIDDEN}. */
  String did(Bytes fleetId, PeerId peer) {
    if (identity == null) {
      return "";
    }
    if (!identity.payload().equals(peer.bytes())
        || !identity.isSigned(SignedRecord.Kind.IDENTITY, fleetId)) {
      throw new DefraException(ErrorCode.FORBIDDEN, "the proof of the identity is not valid");
    }
    return PublicIdentity.of(identity.issuer().publicKey().orElseThrow()).did();
  }

  /** Decodes a request. */
  public static JoinRequest of(Fields fields) {
    return new JoinRequest(
        fields.bytes("secret"),
        fields.optional("identity", SignedRecord::of),
        Charter.addressesOf(fields));
  }

  /** Encodes the request. */
  public Fields toFields() {
    return new Fields()
        .put("secret", secret)
        .put("identity", identity == null ? null : identity.toFields())
        .put("addresses", addresses.stream().map(Multiaddr::toBytes).toList());
  }

  @Override
  public String toString() {
    return "JoinRequest[addresses=" + addresses + "]";
  }
}
