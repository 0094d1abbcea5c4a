package io.defradb.libp2p.transport.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxyDetectorTest {
  @ParameterizedTest
  @CsvSource({
    "Host, 127.0.0.1:9172, true",
    "Host, [::1]:9172, true",
    "Origin, http://localhost:5173, true",
    "Host, db.example.org, false",
    "Host, localhost.example.org, false",
    "Origin, https://example.org, false",
    "Origin, null, false",
    "X-Forwarded-For, 127.0.0.1, false",
    "forwarded, for=192.0.2.7, false",
    "X-Real-IP, 192.0.2.7, false",
    "Via, 1.1 proxy, false"
  })
  void givenAHeader_whenAWebSocketOpens_thenItIsLocalOnlyWithoutASignOfAnotherMachine(
      String name, String value, boolean isLocal) {
    HttpHeaders headers = new DefaultHttpHeaders().set("Host", "localhost").set(name, value);

    assertThat(ProxyDetector.isLocal(headers)).isEqualTo(isLocal);
  }
}
