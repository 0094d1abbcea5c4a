package io.defradb.fleet.peer;

import io.defradb.error.DefraException;
import io.defradb.fleet.MemberAccount;
import io.defradb.fleet.MemberReport;
import io.defradb.fleet.ReportMark;
import io.defradb.fleet.hub.Enrolment;
import io.defradb.fleet.hub.JoinRequest;
import io.defradb.fleet.hub.RegisteredDevice;
import io.defradb.fleet.hub.ReportCodec;
import io.defradb.fleet.signed.Certificate;
import io.defradb.fleet.signed.Fields;
import io.defradb.fleet.signed.JoinToken;
import io.defradb.fleet.signed.Signed;
import io.defradb.fleet.signed.SignedRecord;
import io.defradb.fleet.state.FleetState;
import io.defradb.fleet.state.RecordBatch;
import io.defradb.libp2p.host.Connection;
import io.defradb.libp2p.peer.PeerId;
import io.defradb.multiformats.Bytes;
import io.defradb.replication.gate.reader.ContributedCommits;
import io.defradb.text.ControlCharacters;
import org.jspecify.annotations.Nullable;

/**
 * The two sides of the protocol by which the ends of a new connection show their certificates. The
 * dialer sends its hello, and the listener responds with its own hello or with a rejection. The
 * methods block, and throw {@code FORBIDDEN} to reject the peer.
 */
record Handshake(
    Membership membership,
    Enrolment enrolment,
    ReportMarks restored,
    ContributedCommits contributed,
    long instance) {
  private static final int REASON_LENGTH_MAX = 300;

  /** Returns a hello. A revoked member adds its revocation, which a restored hub may have lost. */
  Fields hello(FleetState state) {
    Signed<Certificate> certificate = state.certificate();
    return Inventory.of(state)
        .addTo(new Fields())
        .put("fleet", state.charter().fleetId())
        .put("instance", instance)
        .put("charter", state.signedCharter().record().toFields())
        .put("certificate", certificate == null ? null : certificate.record().toFields())
        .put("mark", restored.number() == 0 ? null : restored.number())
        .put("revocation", revocation(state, state.self()));
  }

  /**
   * Returns the hello of a hub that dials another hub. It has the other hub's last account, because
   * the dialer does not know yet whether that hub was restored.
   */
  Fields helloToHub(FleetState state, PeerId hub) {
    return hello(state).put("yourAccount", lastAccount(state, hub, 0));
  }

  private static @Nullable Fields revocation(FleetState state, PeerId peer) {
    return state.revocations().records().find(peer).map(it -> it.record().toFields()).orElse(null);
  }

  private void mergeRevocation(Fields message) {
    membership
        .records()
        .merge(
            RecordBatch.ofRevocation(
                message.optional("charter", SignedRecord::of),
                message.optional("revocation", SignedRecord::of)));
  }

  Fields joinHello(JoinToken token, JoinRequest request) {
    return Inventory.EMPTY
        .addTo(new Fields())
        .put("fleet", token.fleetId())
        .put("instance", instance)
        .put("join", request.toFields());
  }

  /** Admits the dialer of a connection, and returns the response to its hello. */
  Fields respond(Connection connection, Fields hello) {
    PeerId peer = connection.remotePeer();
    if (!hello.bytes("fleet").equals(membership.records().require().charter().fleetId())) {
      throw Membership.rejection("the two nodes belong to different fleets");
    }
    mergeRevocation(hello);
    FleetState before = membership.records().require();
    if (hello.has("join") && before.isHub() && !before.isRevoked(peer)) {
      membership.register(peer, hello.optional("certificate", SignedRecord::of));
      enrolment.redeem(peer, JoinRequest.of(hello.fields("join")), hello.has("certificate"));
    }
    FleetState state = membership.records().require();
    recordLosses(peer, hello);
    SignedRecord renewed = membership.renew(open(connection, hello, Inventory.of(state)));
    return hello(state)
        .put("yourCertificate", renewed == null ? null : renewed.toFields())
        .put("yourAccount", lastAccount(state, peer, hello.has("mark") ? hello.number("mark") : 0));
  }

  /**
   * On a hub, returns the account of a member's last report if its number is above {@code known}.
   * It omits the acknowledged entries, and the commits that have arrived since.
   */
  private @Nullable Bytes lastAccount(FleetState state, PeerId member, long known) {
    MemberAccount account =
        membership
            .contact(state, member)
            .filter(_ -> state.isHub())
            .map(RegisteredDevice.Contact::report)
            .map(MemberReport::account)
            .orElse(null);
    ReportMark mark = account == null ? null : account.mark();
    return account == null || mark == null || mark.number() <= known
        ? null
        : ReportCodec.encode(
            account
                .without(membership.acknowledged(member))
                .with(new ReportMark(mark.number(), contributed.absent(member, mark.commits()))));
  }

  /** Returns the response to a rejected hello. A revoked hub gets the charter, and steps down. */
  Fields rejection(PeerId peer, DefraException cause) {
    var response = new Fields().put("rejection", cause.getMessage());
    membership
        .records()
        .state()
        .ifPresent(state -> response.put("revocation", revocation(state, peer)));
    membership
        .records()
        .state()
        .filter(state -> state.isRevoked(peer) && membership.registry().find(peer).isEmpty())
        .filter(FleetState::isHub)
        .ifPresent(state -> response.put("charter", state.signedCharter().record().toFields()));
    return response;
  }

  /** Admits the listener of a connection by its response to {@code hello}. */
  void accept(Connection connection, Fields hello, Fields response) {
    Bytes fleetId = hello.bytes("fleet");
    if (response.has("rejection")) {
      if (membership.records().state().isPresent()) {
        mergeRevocation(response);
      }
      String reason = ControlCharacters.escape(response.text("rejection"));
      throw new RejectedException(
          reason.substring(0, Math.min(reason.length(), REASON_LENGTH_MAX)));
    }
    membership.records().merge(fleetId, RecordBatch.of(response));
    recordLosses(connection.remotePeer(), response);
    open(connection, response, Inventory.read(hello));
  }

  private void recordLosses(PeerId sender, Fields message) {
    if (message.has("yourAccount") && membership.records().require().isHub(sender)) {
      restored.recordLosses(ReportCodec.decode(message.bytes("yourAccount")));
    }
  }

  private Session open(Connection connection, Fields hello, Inventory told) {
    PeerId peer = connection.remotePeer();
    var session =
        new Session(
            connection,
            hello.number("instance"),
            Inventory.read(hello),
            told,
            membership.clock().instant());
    session.certificate = membership.verify(peer, hello.optional("certificate", SignedRecord::of));
    membership.sessions().add(session);
    membership.recordContact(peer, null);
    return session;
  }
}
