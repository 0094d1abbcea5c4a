package io.defradb.fleet.signed;

import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.peer.PeerAddresses;
import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.util.Base64;

/**
 * The content of an invitation's token. It names the fleet and the hub's key, so that a device
 * sends the secret to no other peer.
 *
 * @param formerFleet the ID of a fleet whose devices leave it for this token; empty = none
 */
public record JoinToken(Bytes fleetId, PeerAddresses hub, Bytes secret, Bytes formerFleet) {
  private static final String PREFIX = "dfj1";
  private static final int LENGTH_MAX = 8192;

  /** Parses a token, ignoring the white space of a wrapped line. Throws {@code INVALID_CONFIG}. */
  public static JoinToken parse(String text) {
    String token = text.replaceAll("[\\s\\uFEFF]", "");
    try {
      if (token.startsWith(PREFIX) && token.length() <= LENGTH_MAX) {
        byte[] bytes = Base64.getUrlDecoder().decode(token.substring(PREFIX.length()));
        Fields checked = Fields.decode(Bytes.wrap(bytes));
        if (SignedRecord.fingerprint(checked.bytes("t")).equals(checked.bytes("c"))) {
          Fields fields = Fields.decode(checked.bytes("t"));
          var hub = new PeerAddresses(fields.peer("hub"), Charter.addressesOf(fields));
          return new JoinToken(
              fields.bytes("fleet"),
              hub,
              fields.bytes("secret"),
              fields.has("from") ? fields.bytes("from") : Bytes.EMPTY);
        }
      }
      throw invalid();
    } catch (IllegalArgumentException | DefraException damaged) {
      throw invalid(); // the cause could quote the secret
    }
  }

  private static DefraException invalid() {
    return new DefraException(
        ErrorCode.INVALID_CONFIG,
        "the token is incomplete or damaged; copy the whole line that `defradb fleet invite`"
            + " prints");
  }

  /** Returns the ID of the invitation with a secret, from which the secret cannot be derived. */
  public static Bytes idOf(Bytes secret) {
    return Bytes.wrap(Sha256.hash(secret.unsafeArray()));
  }

  /** Returns the token as text, with a checksum. */
  public String text() {
    Bytes content =
        new Fields()
            .put("fleet", fleetId)
            .put("hub", hub.id())
            .put("addresses", hub.addresses().stream().map(Multiaddr::toBytes).toList())
            .put("secret", secret)
            .put("from", formerFleet.isEmpty() ? null : formerFleet)
            .encode();
    Bytes checked =
        new Fields().put("t", content).put("c", SignedRecord.fingerprint(content)).encode();
    return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(checked.unsafeArray());
  }

  @Override
  public String toString() {
    return "JoinToken[hub=" + hub.id() + "]";
  }
}
