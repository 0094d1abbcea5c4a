package io.defradb.client.oneshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeUrlTest {
  @ParameterizedTest
  @CsvSource({
    "db.lan:9181, http://db.lan:9181",
    "http-node:9181, http://http-node:9181",
    "httpd, http://httpd",
    "https://db.lan/a/, https://db.lan/a",
    "http://db.lan:9181/api/v0/graphql, http://db.lan:9181",
    "https://db.lan/a/api/v0/, https://db.lan/a",
    "https://db.lan/api/v0x, https://db.lan/api/v0x",
    "defra_node:9181, http://defra_node:9181"
  })
  void givenAnAddress_whenItIsParsed_thenItIsThatOfTheNode(String given, String url) {
    assertThat(NodeUrl.parse(given)).hasToString(url);
  }

  @Test
  void givenAnotherScheme_whenItIsParsed_thenItIsNamed() {
    assertThatThrownBy(() -> NodeUrl.parse("ftp://db.lan"))
        .hasMessage("unsupported protocol scheme \"ftp\"");
  }
}
