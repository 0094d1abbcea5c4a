package io.defradb.backup.s3;

import com.github.davidmoten.aws.lw.client.Client;
import com.github.davidmoten.aws.lw.client.Credentials;
import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.Response;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import com.github.davidmoten.aws.lw.client.xml.XmlParseException;
import io.defradb.backup.BackupTarget;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Stores backups as objects below a prefix of an S3 bucket. It contacts only the endpoint, and
 * takes credentials only from variables.
 */
public final class S3Target implements BackupTarget {
  public static final String SCHEME = "s3://";

  private static final Pattern ADDRESS =
      Pattern.compile(SCHEME + "([\\w.-]+)((?:/[\\w=-][\\w.=-]*)*)/?");
  private static final int ATTEMPTS = 5;

  private final String address;
  private final String prefix;
  private final Client client;

  /**
   * Creates a target without contacting it.
   *
   * @param address {@code s3://bucket/prefix}
   * @param variables returns the standard variables of AWS tools by name
   * @throws DefraException INVALID_ARGUMENT
   */
  public S3Target(String address, Function<String, Optional<String>> variables) {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches()) {
      throw invalid("an S3 target is s3://BUCKET/PREFIX, with letters, digits and . _ - = only");
    }
    this.address = address;
    this.prefix = parts.group(2).isEmpty() ? "" : parts.group(2).substring(1) + "/";
    String region =
        variables.apply("AWS_REGION").or(() -> variables.apply("AWS_DEFAULT_REGION")).orElse("");
    String endpoint =
        variables
            .apply("AWS_ENDPOINT_URL_S3")
            .or(() -> variables.apply("AWS_ENDPOINT_URL"))
            .orElse("");
    String bucketUrl = bucketUrl(parts.group(1), endpoint, region);
    this.client =
        Client.s3()
            .region(region.isEmpty() ? "us-east-1" : region)
            .credentials(credentials(variables))
            .baseUrlFactory((service, any) -> bucketUrl)
            .connectTimeout(10, TimeUnit.SECONDS)
            .readTimeout(60, TimeUnit.SECONDS)
            .retryMaxAttempts(ATTEMPTS)
            .retryStatusCodes(408, 429, 500, 502, 503, 504)
            .build();
  }

  private static String bucketUrl(String bucket, String endpoint, String region) {
    if (!endpoint.isEmpty()) {
      if (!endpoint.matches("https?://[^/@\\s]+/?")) {
        throw invalid("AWS_ENDPOINT_URL must be http://HOST:PORT or https://HOST:PORT");
      }
      return endpoint.replaceFirst("/$", "") + "/" + bucket + "/";
    }
    if (!region.matches("[a-z0-9-]+")) {
      throw invalid("an S3 target needs AWS_REGION, or AWS_ENDPOINT_URL for another service");
    }
    String host = "s3." + region + ".amazonaws.com/";
    // The certificate does not cover the host name of a bucket with dots.
    return bucket.contains(".")
        ? "https://" + host + bucket + "/"
        : "https://" + bucket + "." + host;
  }

  private static Credentials credentials(Function<String, Optional<String>> variables) {
    String id = variables.apply("AWS_ACCESS_KEY_ID").orElse("");
    String secret = variables.apply("AWS_SECRET_ACCESS_KEY").orElse("");
    if (id.isEmpty() || secret.isEmpty()) {
      throw invalid("an S3 target needs AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
    }
    return variables
        .apply("AWS_SESSION_TOKEN")
        .map(token -> Credentials.of(id, secret, token))
        .orElseGet(() -> Credentials.of(id, secret));
  }

  private static DefraException invalid(String text) {
    return new DefraException(ErrorCode.INVALID_ARGUMENT, text);
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    send(name, client.path(prefix + name).method(HttpMethod.PUT).requestBody(content));
  }

  @Override
  public byte[] get(String name) throws IOException {
    return send(name, client.path(prefix + name)).content();
  }

  @Override
  public List<Item> list(String folder) throws IOException {
    List<Item> items = new ArrayList<>();
    String token = "";
    do {
      Request request = client.query("list-type", "2").query("prefix", prefix + folder + "/");
      XmlElement page =
          parse(
              send(folder, token.isEmpty() ? request : request.query("continuation-token", token)));
      if (!page.name().equals("ListBucketResult")) {
        throw new IOException(address + ": the response is not a list of objects");
      }
      for (XmlElement object : page.childrenWithName("Contents")) {
        items.add(
            new Item(
                object.content("Key").substring(prefix.length()),
                Long.parseLong(object.content("Size")),
                Instant.parse(object.content("LastModified"))));
      }
      token = field(page, "NextContinuationToken");
    } while (!token.isEmpty());
    return items;
  }

  @Override
  public void delete(String name) throws IOException {
    try {
      send(name, client.path(prefix + name).method(HttpMethod.DELETE));
    } catch (NoSuchFileException e) {
      // Some services report an object that an earlier attempt has deleted.
    }
  }

  private Response send(String name, Request request) throws IOException {
    Response response;
    try {
      response = request.response();
    } catch (RuntimeException e) { // the client wraps the failure of the last attempt
      Throwable cause = e;
      while (cause.getCause() != null) {
        cause = cause.getCause();
      }
      throw new IOException(address + " is unreachable: " + cause, e);
    }
    if (response.isOk()) {
      return response;
    }
    XmlElement error = parse(response);
    if (field(error, "Code").equals("NoSuchKey")) {
      throw new NoSuchFileException(name);
    }
    throw new IOException(
        "%s: %s: status %s %s: %s"
            .formatted(
                address,
                name,
                response.statusCode(),
                field(error, "Code"),
                field(error, "Message")));
  }

  private XmlElement parse(Response response) throws IOException {
    try {
      return XmlElement.parse(response.contentUtf8());
    } catch (XmlParseException e) {
      throw new IOException(
          address + ": status " + response.statusCode() + ", and not a response of S3", e);
    }
  }

  private static String field(XmlElement element, String name) {
    return element.childrenWithName(name).stream().map(XmlElement::content).findFirst().orElse("");
  }
}
