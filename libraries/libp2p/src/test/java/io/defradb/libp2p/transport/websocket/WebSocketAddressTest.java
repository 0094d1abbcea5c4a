package io.defradb.libp2p.transport.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.libp2p.address.Multiaddr;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebSocketAddressTest {
  @ParameterizedTest
  @CsvSource({
    "/ip4/10.0.0.1/tcp/80/ws, ws://10.0.0.1:80/",
    "/ip6/::1/tcp/80/ws, ws://[::1]:80/",
    "/dns4/example.org/tcp/443/wss, wss://example.org:443/",
    "/dns/example.org/tcp/443/tls/ws, wss://example.org:443/",
    "/ip4/10.0.0.1/tcp/443/tls/sni/example.org/ws, wss://example.org:443/"
  })
  void givenAWebSocket_whenParsed_thenItsUriHasTheNameOfTheCertificate(String address, String uri) {
    WebSocketAddress parsed = WebSocketAddress.of(Multiaddr.parse(address)).orElseThrow();
    assertThat(parsed.uri()).hasToString(uri);
    assertThat(parsed.at(parsed.tcp())).hasToString(address);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "/ip4/10.0.0.1/tcp/80",
        "/ip4/10.0.0.1/udp/80/ws",
        "/ip4/10.0.0.1/ws",
        "/ip4/10.0.0.1/tcp/80/tls",
        "/ip4/10.0.0.1/tcp/80/http",
        "/ip4/10.0.0.1/tcp/80/ws/p2p-circuit",
        "/dnsaddr/example.org/tcp/80/ws",
        "/dns4/an_invalid_name/tcp/443/wss",
        "/ip4/10.0.0.1/tcp/443/tls/sni/two words/ws"
      })
  void givenAnotherAddress_whenParsed_thenItIsNoWebSocket(String address) {
    assertThat(WebSocketAddress.of(Multiaddr.parse(address))).isEmpty();
  }

  @Test
  void givenAnIpAddress_whenSecure_thenTheCertificateMustHaveIt() {
    Multiaddr address = Multiaddr.parse("/ip4/10.0.0.1/tcp/443/wss");
    assertThat(WebSocketAddress.of(address).orElseThrow().host()).isEqualTo("10.0.0.1");
  }
}
