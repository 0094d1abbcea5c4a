package io.defradb.http.endpoint.graphql;

import io.defradb.document.JsonWriter;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import io.defradb.graphql.execution.GraphqlRequest;
import io.defradb.http.Endpoint;
import io.defradb.http.HttpCall;
import io.defradb.http.Method;
import io.defradb.http.Operation;
import io.defradb.http.Response;
import io.defradb.json.JsonMembers;
import io.defradb.json.JsonShape;
import io.defradb.json.MemberCheck;
import io.defradb.v019.json.JsonBody;
import java.util.HexFormat;

/**
 * The HTTP endpoint {@code /api/v0/ccip}, which runs a hex-encoded GraphQL request from an Ethereum
 * CCIP Read gateway (EIP-3668) and returns the hex-encoded result. Error messages that name Go
 * packages are the Go node's, because its clients compare them.
 */
record CcipEndpoint(GraphqlService service, Method method) implements Endpoint {
  private static final JsonShape SHAPE =
      JsonShape.of("http.CCIPRequest").text("sender").text("data");

  private static final String TEXT = "{\"type\":\"string\"}";
  private static final String ANSWER =
      "{\"type\":\"object\",\"properties\":{\"data\":{\"type\":\"string\"}}}";

  @Override
  public Operation operation() {
    if (method == Method.GET) {
      return Operation.open(
              method,
              "/ccip/{sender}/{data}",
              "ccip_get",
              "ccip",
              "Run a GraphQL request for a CCIP gateway")
          .pathParameter("data", "The request, encoded in hex", TEXT)
          .pathParameter("sender", "The address that sent the request to the gateway", TEXT)
          .answers(ANSWER);
    }
    return Operation.open(
            method, "/ccip", "ccip_post", "ccip", "Run a GraphQL request for a CCIP gateway")
        .jsonBody(SHAPE)
        .answers(ANSWER);
  }

  @Override
  public Response handle(HttpCall call) {
    String data =
        method == Method.GET ? call.pathParameter("data") : call.bodyJson(SHAPE).text("data");
    JsonMembers request =
        JsonBody.DECODER.read(JsonBody.parse(decode(data)), GraphqlRequestParser.SHAPE);
    MemberCheck.require(request.object(), GraphqlRequestParser.SHAPE);
    GraphqlRequest graphql = GraphqlRequestParser.request(request);
    JsonWriter json =
        switch (service.run(call, new GraphqlCall(graphql, ResponseFormat.PLAIN, null))) {
          case GraphqlService.Outcome.Answered answered -> answered.json();
          case GraphqlService.Outcome.Failed(var failure) -> failure.json(ResponseFormat.PLAIN);
          case GraphqlService.Outcome.Subscribed _ ->
              throw new DefraException(ErrorCode.UNSUPPORTED, "streaming not supported");
        };
    Response response =
        Response.json(
            new JsonWriter()
                .beginObject()
                .name("data")
                .string("0x" + HexFormat.of().formatHex(json.toBytes()))
                .endObject());
    return method == Method.GET && graphql.canWrite() ? new Response.Uncached(response) : response;
  }

  private static byte[] decode(String data) {
    String hex = data.startsWith("0x") ? data.substring(2) : data;
    for (int i = 0; i < hex.length(); i++) {
      char c = hex.charAt(i);
      if (!HexFormat.isHexDigit(c)) {
        throw new DefraException(
            ErrorCode.INVALID_ARGUMENT,
            "encoding/hex: invalid byte: " + String.format("U+%04X", (int) c) + " '" + c + "'");
      }
    }
    if (hex.length() % 2 != 0) {
      throw new DefraException(ErrorCode.INVALID_ARGUMENT, "encoding/hex: odd length hex string");
    }
    return HexFormat.of().parseHex(hex);
  }
}
