package io.defradb.libp2p.portmap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Responses of old, broken and hostile devices, which miniupnpd does not send. */
class UpnpRouterTest {
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
  private static final String SERVICE = "urn:schemas-upnp-org:service:WANPPPConnection:1";

  private final List<String> requests = new CopyOnWriteArrayList<>();
  private HttpServer device;

  @BeforeEach
  void start() throws IOException {
    device = HttpServer.create(new InetSocketAddress(LOOPBACK, 0), 0);
    device.start();
  }

  @AfterEach
  void stop() {
    device.stop(0);
  }

  private String origin() {
    return "http://" + LOOPBACK.getHostAddress() + ":" + device.getAddress().getPort();
  }

  /** Serves the responses to request bodies, with status 500 if they have an error code. */
  private URI serve(UnaryOperator<String> responses) {
    device.createContext(
        "/",
        exchange -> {
          var request =
              new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8);
          requests.add(request);
          String response = responses.apply(request);
          exchange.sendResponseHeaders(response.contains("errorCode") ? 500 : 200, 0);
          try (var body = exchange.getResponseBody()) {
            body.write(response.getBytes(StandardCharsets.UTF_8));
          }
        });
    return URI.create(origin() + "/igd/description.xml");
  }

  private static String description(String base, String control) {
    return """
    <root xmlns="urn:schemas-upnp-org:device-1-0"><URLBase>%s</URLBase>
    <service><serviceType>%s</serviceType><controlURL>%s</controlURL></service></root>
    """
        .formatted(base, SERVICE, control);
  }

  private Router router(UnaryOperator<String> responses) {
    return new UpnpRouter(LOOPBACK, SERVICE, serve(responses));
  }

  @ParameterizedTest
  @CsvSource({
    "false, /control, /control",
    "false, control, /igd/control",
    "true, control, /control"
  })
  void givenARelativeControlUrl_thenItIsResolvedAgainstTheBaseOrTheDescription(
      boolean hasBase, String control, String path) throws IOException {
    URI location = serve(request -> description(hasBase ? origin() : "", control));

    assertThat(UpnpRouter.describedAt(location, LOOPBACK))
        .containsExactly(new UpnpRouter(LOOPBACK, SERVICE, URI.create(origin() + path)));
  }

  @ParameterizedTest
  @CsvSource({"'', http://127.0.0.2/control", "http://127.0.0.2/, control", "'', file:///control"})
  void givenAControlUrlOutsideTheDevice_thenTheServiceIsIgnored(String base, String control)
      throws IOException {
    URI location = serve(request -> description(base, control));

    assertThat(UpnpRouter.describedAt(location, LOOPBACK)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "10.1.0.1, http://10.1.0.1:5000/d.xml, true",
    "10.1.0.1, http://10.1.0.7:5000/d.xml, false",
    "10.1.0.1, http://10.1.0.1@10.1.0.7/d.xml, false",
    "10.1.0.1, https://10.1.0.1/d.xml, false",
    "10.1.0.1, http://[, false",
    "198.51.100.1, http://198.51.100.1/d.xml, false"
  })
  void givenASearchResponse_thenOnlyAPrivateSendersOwnUrlIsUsed(
      String sender, String url, boolean isUsed) throws IOException {
    String response = "HTTP/1.1 200 OK\r\nLocation: " + url + "\r\n\r\n";

    assertThat(SsdpSearch.location(response, InetAddress.getByName(sender)).isPresent())
        .isEqualTo(isUsed);
  }

  @Test
  void givenADescriptionWithADtd_thenItIsRefusedWithoutFetchingIt() {
    URI location = serve(request -> "<!DOCTYPE root SYSTEM \"" + origin() + "/dtd\"><root/>");

    assertThatIOException()
        .isThrownBy(() -> UpnpRouter.describedAt(location, LOOPBACK))
        .withMessageContaining("not valid XML");
    assertThat(requests).hasSize(1);
  }

  @Test
  void givenADescriptionBeyondTheLimit_thenItIsRefused() {
    URI location =
        serve(request -> "<root>" + " ".repeat(UpnpClient.RESPONSE_BYTES_MAX) + "</root>");

    assertThatIOException()
        .isThrownBy(() -> UpnpRouter.describedAt(location, LOOPBACK))
        .withMessageContaining("too long");
  }

  @Test
  void givenARouterWithOnlyPermanentLeases_thenThePortIsMappedWithoutALease() throws IOException {
    String permanent = "<NewLeaseDuration>0<";
    Router router =
        router(
            request -> request.contains(permanent) ? "<ok/>" : "<e><errorCode>725</errorCode></e>");

    assertThat(router.map(new LocalPort(false, 4001), 4001, Duration.ofMinutes(10)))
        .isEqualTo(4001);
    assertThat(requests).hasSize(2).last().asString().contains(permanent);
  }

  @ParameterizedTest
  @CsvSource({
    "'', no external address",
    "0.0.0.0, no external address",
    "localhost, no external address",
    "192.168.0.2, 'behind another one, at the private address 192.168.0.2'",
    "100.64.0.9, 'behind another one, at the private address 100.64.0.9'"
  })
  void givenARouterWithoutAPublicAddress_thenTheErrorSaysWhy(String ip, String reason) {
    Router router =
        router(request -> "<r><NewExternalIPAddress>" + ip + "</NewExternalIPAddress></r>");

    assertThatIOException()
        .isThrownBy(() -> RouterSearch.publicIp(router))
        .withMessageContaining(reason);
  }
}
