package io.defradb.libp2p.protocol.identify;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.Multiaddr;
import io.defradb.libp2p.protocol.identify.AddressReports.Report;
import io.defradb.multiformats.Bytes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** How a host behind a router concludes its own address from what peers report. */
class AddressReportsTest {
  private static final Multiaddr OWN = address("10.0.0.7", 9171);
  private static final List<Multiaddr> LISTENING = List.of(address("127.0.0.1", 9171), OWN);
  private static final Multiaddr OUTSIDE = address("198.51.100.1", 40000);

  private static Multiaddr address(String ip, int port) {
    return Multiaddr.parse("/ip4/" + ip + "/tcp/" + port);
  }

  private static List<Report> reports(int observers, Multiaddr local, Multiaddr seen) {
    List<Report> reports = new ArrayList<>();
    for (int i = 0; i < observers; i++) {
      reports.add(new Report(Bytes.wrap(new byte[] {(byte) i}), local, seen));
    }
    return reports;
  }

  @Test
  void givenSeveralPeersThatAgree_whenCounted_thenTheAddressIsAgreed() {
    assertThat(AddressReports.of(reports(3, OWN, OUTSIDE), LISTENING).agreed(Set.of()))
        .containsExactly(OUTSIDE);
    assertThat(AddressReports.of(reports(2, OWN, OUTSIDE), LISTENING).agreed(Set.of())).isEmpty();
  }

  @Test
  void givenOnePeerThatReportsOften_whenCounted_thenItCountsOnce() {
    List<Report> same = Collections.nCopies(4, reports(1, OWN, OUTSIDE).get(0));
    assertThat(AddressReports.of(same, LISTENING).agreed(Set.of())).isEmpty();
  }

  @Test
  void givenAnAgreedAddress_whenOnePeerIsLeft_thenItStaysUntilThatGoes() {
    Set<Multiaddr> before = Set.of(OUTSIDE);
    assertThat(AddressReports.of(reports(1, OWN, OUTSIDE), LISTENING).agreed(before))
        .containsExactly(OUTSIDE);
    assertThat(AddressReports.of(List.of(), LISTENING).agreed(before)).isEmpty();
  }

  @Test
  void givenConnectionsFromAnotherPort_whenCounted_thenOnlyTheIpIsUsed() {
    AddressReports counted =
        AddressReports.of(reports(5, address("10.0.0.7", 50123), OUTSIDE), LISTENING);
    assertThat(counted.agreed(Set.of())).isEmpty();
    assertThat(counted.candidates()).containsExactly(address("198.51.100.1", 9171));
  }

  @Test
  void givenDifferentReports_whenAskedForCandidates_thenTheMostFrequentIsFirst() {
    Multiaddr rare = address("203.0.113.9", 9171);
    List<Report> all = new ArrayList<>(reports(1, OWN, rare));
    all.addAll(reports(2, OWN, OUTSIDE));
    assertThat(AddressReports.of(all, LISTENING).candidates())
        .containsExactly(OUTSIDE, rare, address("198.51.100.1", 9171));
  }

  @Test
  void givenAPeerOnThisMachineOrAKnownAddress_whenCounted_thenNothingIsLearned() {
    List<Report> all = new ArrayList<>(reports(5, OWN, OWN));
    all.addAll(reports(5, address("127.0.0.1", 9171), address("127.0.0.1", 50000)));
    AddressReports counted = AddressReports.of(all, LISTENING);
    assertThat(counted.agreed(Set.of())).isEmpty();
    assertThat(counted.candidates()).isEmpty();
  }

  @Test
  void givenAPeerConnectedByTcp_whenTheHostListensOnQuicToo_thenItsAddressIsPredicted() {
    Multiaddr quic = Multiaddr.parse("/ip4/10.0.0.7/udp/9171/quic-v1");
    Multiaddr webSocket = Multiaddr.parse("/ip4/10.0.0.7/tcp/9172/ws");
    AddressReports counted =
        AddressReports.of(reports(1, OWN, OUTSIDE), List.of(OWN, quic, webSocket));
    assertThat(counted.candidates())
        .containsExactly(
            OUTSIDE,
            address("198.51.100.1", 9171),
            Multiaddr.parse("/ip4/198.51.100.1/udp/9171/quic-v1"));
  }
}
