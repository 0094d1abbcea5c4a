package io.defradb.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.Charset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Bodies are files in the encoding in which users saved them. */
class BodyEncodingTest {
  private static final String JSON = "{\"name\":\"Müller\"}";

  private static HttpResponse<String> send(String target, byte[] body) throws Exception {
    try (var server =
        new TestServer(
            TestServer.endpoint(
                TestServer.post("/echo").query("name", "", "{}"),
                call -> Response.text(200, call.bodyJson() + " " + call.query("name"))))) {
      URI uri = URI.create("http://127.0.0.1:" + server.address().getPort() + "/api/v0" + target);
      return HttpClient.newHttpClient()
          .send(
              HttpRequest.newBuilder(uri)
                  .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                  .build(),
              HttpResponse.BodyHandlers.ofString());
    }
  }

  @ParameterizedTest
  @CsvSource({"UTF-8, ''", "UTF-8, \ufeff", "UTF-16LE, \ufeff", "UTF-16BE, \ufeff"})
  void givenAnUnicodeEncoding_whenABodyIsSent_thenItIsRead(String encoding, String mark)
      throws Exception {
    HttpResponse<String> response =
        send("/echo?name=M%C3%BCller", (mark + JSON).getBytes(Charset.forName(encoding)));
    assertThat(response.body()).isEqualTo(JSON + " Müller");
  }

  @Test
  void givenAnotherEncoding_whenABodyOrParameterIsSent_thenItIsRefused() throws Exception {
    HttpResponse<String> body = send("/echo", JSON.getBytes(Charset.forName("windows-1252")));
    assertThat(body.statusCode()).isEqualTo(400);
    assertThat(body.body()).contains("cannot read the request body: not valid UTF-8 in line 1");
    HttpResponse<String> parameter = send("/echo?name=M%FCller", new byte[] {'1'});
    assertThat(parameter.statusCode()).isEqualTo(400);
    assertThat(parameter.body())
        .contains("a parameter of the URL is not valid UTF-8. Value: M%FCller");
  }
}
