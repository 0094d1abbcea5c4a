package io.defradb.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CorsTest {
  private static TestServer server() {
    return new TestServer(
        TestServer.endpoint(TestServer.get("/x"), call -> Response.text(200, "x")),
        TestServer.endpoint(TestServer.post("/x"), call -> Response.text(200, "written")));
  }

  @ParameterizedTest
  @CsvSource({
    "https://a.example,https://a.example",
    "https://A.example,https://A.example",
    "https://b.example,''"
  })
  void givenAnOrigin_whenAllowed_thenItIsEchoedAsSent(String origin, String echoed)
      throws IOException {
    try (var server = server();
        RawClient client = server.connect()) {
      RawClient.Response response =
          client.request("GET", "/api/v0/x", "Origin: " + origin + "\r\n", "").read();
      assertThat(response.status()).isEqualTo(200);
      assertThat(response.header("Access-Control-Allow-Origin")).isEqualTo(echoed);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "https://a.example,POST,content-type,true",
    "https://a.example,PATCH,authorization,true",
    "https://a.example,POST,x-defradb-tx,true",
    "https://a.example,POST,'apollographql-client-name, traceparent',true",
    "https://b.example,POST,traceparent,false",
    "https://a.example,patch,authorization,true",
    "https://a.example,PUT,'',false",
    "https://b.example,POST,'',false"
  })
  void givenAPreflight_whenAnythingIsNotAllowed_thenNothingIsPromised(
      String origin, String method, String headers, boolean isAllowed) throws IOException {
    try (var server = server();
        RawClient client = server.connect()) {
      String lines =
          "Origin: "
              + origin
              + "\r\nAccess-Control-Request-Method: "
              + method
              + "\r\n"
              + (headers.isEmpty() ? "" : "Access-Control-Request-Headers: " + headers + "\r\n");
      RawClient.Response response = client.request("OPTIONS", "/api/v0/x", lines, "").read();
      assertThat(response.status()).isEqualTo(200);
      assertThat(response.body()).isEmpty();
      assertThat(response.headers().get("vary"))
          .containsExactly(
              "Origin", "Access-Control-Request-Method", "Access-Control-Request-Headers");
      assertThat(response.has("Access-Control-Allow-Origin")).isEqualTo(isAllowed);
      if (isAllowed) {
        assertThat(response.header("Access-Control-Allow-Methods")).isEqualToIgnoringCase(method);
        assertThat(response.header("Access-Control-Allow-Headers")).isEqualToIgnoringCase(headers);
        assertThat(response.header("Access-Control-Max-Age")).isEqualTo("300");
      }
    }
  }

  /** The browser would hide the response from the page, but the node would have made the change. */
  @ParameterizedTest
  @CsvSource({
    "POST,Origin: https://b.example,403",
    "POST,Origin: null,403",
    "POST,Origin: https://a.example,200",
    "POST,Origin: http://127.0.0.1:9181,200",
    "POST,Sec-Fetch-Site: same-origin;Origin: https://behind.a.proxy,200",
    "POST,Sec-Fetch-Site: same-site;Origin: http://127.0.0.1:3000,403",
    "POST,Sec-Fetch-Site: cross-site;Origin: https://a.example,200",
    "GET,Sec-Fetch-Site: cross-site,403",
    "GET,Sec-Fetch-Site: none,200"
  })
  void givenAPageOfAnotherSite_whenItIsNotAllowed_thenNothingIsRunForIt(
      String method, String headers, int status) throws IOException {
    try (var server = server();
        RawClient client = server.connect()) {
      String lines = headers.replace(";", "\r\n") + "\r\n";
      RawClient.Response response = client.request(method, "/api/v0/x", lines, "").read();
      assertThat(response.status()).isEqualTo(status);
      assertThat(response.body().contains("--allowed-origins")).isEqualTo(status == 403);
    }
  }

  /** Headers that browsers send if the node has another name than localhost. */
  @ParameterizedTest
  @CsvSource({
    "GET,evil.example,Origin: http://evil.example,403",
    "GET,evil.example,Referer: http://evil.example/page,403",
    "GET,evil.example:9181,Sec-Fetch-Site: same-origin,403",
    "GET,evil.example,User-Agent: Mozilla/5.0 (X11; Linux x86_64),403",
    "POST,evil.example:9181,Origin: http://evil.example:9181,403",
    "GET,evil.example,Accept-Language: en,403",
    "POST,evil.example,Accept-Language: *,200",
    "GET,evil.example,Origin: https://a.example,200",
    "POST,evil.example,User-Agent: curl/8.5.0,200",
    "GET,localhost:9181,User-Agent: Mozilla/5.0,200",
    "GET,app.localhost,User-Agent: Mozilla/5.0,200",
    "GET,192.168.1.7:9181,User-Agent: Mozilla/5.0,200",
    "GET,[fe80::1]:9181,User-Agent: Mozilla/5.0,200",
    "GET,db.lan:9181,User-Agent: Mozilla/5.0,200",
    "GET,DB.lan.,User-Agent: Mozilla/5.0,200",
    "GET,a.home.example,User-Agent: Mozilla/5.0,200",
    "GET,home.example,User-Agent: Mozilla/5.0,403"
  })
  void givenANameThatIsNotTheNodes_whenABrowserAsks_thenItIsRefused(
      String method, String host, String header, int status) throws IOException {
    HttpSettings settings =
        HttpSettings.of(
            "127.0.0.1",
            0,
            List.of("https://a.example"),
            List.of("db.lan", "*.home.example"),
            null);
    try (var server =
            new TestServer(
                settings,
                TestServer.endpoint(TestServer.get("/x"), call -> Response.text(200, "x")),
                TestServer.endpoint(TestServer.post("/x"), call -> Response.text(200, "written")));
        RawClient client = server.connect()) {
      client.send(
          method
              + " /api/v0/x HTTP/1.1\r\nHost: "
              + host
              + "\r\n"
              + header
              + "\r\nContent-Length: 0\r\n\r\n");
      RawClient.Response response = client.read();
      assertThat(response.status()).isEqualTo(status);
      assertThat(response.body().contains("--allowed-hosts")).isEqualTo(status == 403);
    }
  }

  /** An image of another site is a GET request, which names its page at most. */
  @ParameterizedTest
  @CsvSource({
    "Referer: http://other.example/,403",
    "Origin: http://other.example,403",
    "User-Agent: Mozilla/5.0,403",
    "Referer: http://127.0.0.1:9181/console,200",
    "Origin: http://127.0.0.1:9181,200",
    "User-Agent: curl/8.5.0,200"
  })
  void givenAnOperationThatChangesByGet_whenAPageAsks_thenOnlyTheNodesOwnMay(
      String header, int status) throws IOException {
    try (var server =
            new TestServer(
                TestServer.endpoint(
                    TestServer.get("/x"),
                    call -> {
                      call.requireChanging();
                      return Response.text(200, "changed");
                    }));
        RawClient client = server.connect()) {
      assertThat(client.request("GET", "/api/v0/x", header + "\r\n", "").read().status())
          .isEqualTo(status);
    }
  }

  @Test
  void givenAStarInTheList_whenAnyOriginAsks_thenItIsEchoed() throws IOException {
    try (var server =
            new TestServer(
                HttpSettings.of("127.0.0.1", 0, List.of("*"), List.of(), null),
                TestServer.endpoint(TestServer.get("/x"), call -> Response.text(200, "x")));
        RawClient client = server.connect()) {
      RawClient.Response response =
          client.request("GET", "/api/v0/x", "Origin: https://Any.example\r\n", "").read();
      assertThat(response.header("Access-Control-Allow-Origin")).isEqualTo("https://Any.example");
      assertThat(response.has("Access-Control-Allow-Credentials")).isFalse();
    }
  }

  @Test
  void givenOptions_whenItIsNoPreflight_then405() throws IOException {
    try (var server = server();
        RawClient client = server.connect()) {
      assertThat(client.exchange("OPTIONS", "/api/v0/x").status()).isEqualTo(405);
    }
  }

  @Test
  void givenNoOrigin_whenAnswered_thenNoCorsHeader() throws IOException {
    try (var server = server();
        RawClient client = server.connect()) {
      assertThat(client.exchange("GET", "/api/v0/x").has("Access-Control-Allow-Origin")).isFalse();
    }
  }
}
