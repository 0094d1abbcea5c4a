package io.defradb.backup.s3;

import static io.defradb.backup.s3.Bucket.field;

import com.github.davidmoten.aws.lw.client.HttpMethod;
import com.github.davidmoten.aws.lw.client.Request;
import com.github.davidmoten.aws.lw.client.Response;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import io.defradb.backup.BackupTarget;
import io.defradb.error.DefraException;
import io.defradb.error.ErrorCode;
import java.io.IOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Stores backups as objects below a prefix of an S3 bucket. */
public final class S3Target implements BackupTarget {
  public static final String SCHEME = "s3://";

  private static final Pattern ADDRESS =
      Pattern.compile(SCHEME + "([\\w.-]+)((?:/[\\w=-][\\w.=-]*)*)/?");

  private final String address;
  private final String prefix;
  private final Bucket bucket;
  private final Consumer<String> warnings;
  private @Nullable BucketRules rules;

  /**
   * Creates a target without contacting it.
   *
   * @param address {@code s3://bucket/prefix}
   * @param variables returns the standard variables of AWS tools by name
   * @param warnings receives what the settings of the bucket mean for backups
   * @throws DefraException INVALID_ARGUMENT
   */
  public S3Target(
      String address, Function<String, Optional<String>> variables, Consumer<String> warnings) {
    Matcher parts = ADDRESS.matcher(address);
    if (!parts.matches()) {
      throw new DefraException(
          ErrorCode.INVALID_ARGUMENT,
          "an S3 target is s3://BUCKET/PREFIX, with letters, digits and . _ - = only");
    }
    this.address = address;
    this.prefix = parts.group(2).isEmpty() ? "" : parts.group(2).substring(1) + "/";
    this.bucket = new Bucket(parts.group(1), address, variables);
    this.warnings = warnings;
  }

  @Override
  public boolean checksContent() {
    return true;
  }

  @Override
  public boolean expiresObjects() throws IOException {
    return rules().expires();
  }

  private BucketRules rules() throws IOException {
    if (rules == null) {
      rules = BucketRules.read(bucket, prefix, warnings);
    }
    return rules;
  }

  @Override
  public void put(String name, byte[] content) throws IOException {
    String checksum = md5(content); // Object Lock requires it
    bucket.require(
        name,
        bucket.send(client ->
            client
                .path(prefix + name)
                .method(HttpMethod.PUT)
                .header("Content-MD5", checksum)
                .header("Content-Type", "application/octet-stream")
                .requestBody(content)));
    if (rules != null
        && rules
            .mayHaveVersions()) { // earlier versions have the same content; a locked version stays
      for (XmlElement version : versions(name)) {
        if (field(version, "IsLatest").equals("false")) {
          deleteVersion(name, version);
        }
      }
    }
  }

  private boolean deleteVersion(String name, XmlElement version) throws IOException {
    Response response =
        bucket.send(client ->
            client
                .path(prefix + name)
                .query("versionId", field(version, "VersionId"))
                .method(HttpMethod.DELETE));
    return response.isOk() || response.statusCode() == 404;
  }

  private static String md5(byte[] content) {
    try {
      return Base64.getEncoder().encodeToString(MessageDigest.getInstance("MD5").digest(content));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public byte[] get(String name) throws IOException {
    return bucket.require(name, bucket.send(client -> client.path(prefix + name))).content();
  }

  @Override
  public List<Item> list(String folder) throws IOException {
    List<Item> items = new ArrayList<>();
    String token = "";
    do {
      XmlElement page = page(folder, token);
      for (XmlElement object : page.childrenWithName("Contents")) {
        items.add(
            new Item(
                object.content("Key").substring(prefix.length()),
                Long.parseLong(object.content("Size")),
                Instant.parse(object.content("LastModified")),
                BucketRules.ARCHIVES.contains(field(object, "StorageClass"))));
      }
      token = field(page, "NextContinuationToken");
    } while (!token.isEmpty());
    return items;
  }

  private XmlElement page(String folder, String token) throws IOException {
    Response response =
        bucket.send(client -> {
          Request request = client.query("list-type", "2").query("prefix", prefix + folder + "/");
          return token.isEmpty() ? request : request.query("continuation-token", token);
        });
    XmlElement page = bucket.parse(bucket.require(folder, response));
    if (!page.name().equals("ListBucketResult")) {
      throw new IOException(address + ": the response is not a list of objects");
    }
    return page;
  }

  @Override
  public List<String> hidden(String folder) throws IOException {
    Map<String, Boolean> isCurrent = new TreeMap<>();
    for (XmlElement version : versions(folder + "/")) {
      isCurrent.merge(
          field(version, "Key").substring(prefix.length()),
          field(version, "IsLatest").equals("true"),
          Boolean::logicalOr);
    }
    isCurrent.values().removeIf(it -> it);
    if (!isCurrent.isEmpty()) {
      warnings.accept(
          ("the bucket keeps %d deleted backups behind delete markers, up to %s. Remove the markers to restore them, or let noncurrent versions expire to remove their data")
              .formatted(isCurrent.size(), Collections.max(isCurrent.keySet())));
    }
    return List.copyOf(isCurrent.keySet());
  }

  /** Returns the stored versions below a prefix; none without the permission to list them. */
  private List<XmlElement> versions(String start) throws IOException {
    List<XmlElement> versions = new ArrayList<>();
    String next = "";
    do {
      String marker = next;
      Response listed =
          bucket.send(client -> {
            Request request = client.query("versions", "").query("prefix", prefix + start);
            return marker.isEmpty() ? request : request.query("key-marker", marker);
          });
      if (!listed.isOk()) {
        return versions;
      }
      XmlElement page = bucket.parse(listed);
      versions.addAll(page.childrenWithName("Version"));
      next =
          field(page, "IsTruncated").equals("true") && !field(page, "NextKeyMarker").equals(marker)
              ? field(page, "NextKeyMarker")
              : "";
    } while (!next.isEmpty());
    return versions;
  }

  @Override
  public boolean delete(String name) throws IOException {
    if (rules().mayHaveVersions()) {
      Response listed =
          bucket.send(client -> client.query("versions", "").query("prefix", prefix + name));
      if (listed.isOk() && deleteVersions(name, bucket.parse(listed))) {
        return true;
      }
      if (listed.isOk() && rules().hasLocks()) {
        warnings.accept(
            "Object Lock or a missing permission keeps backups that should be deleted, with their erased documents. A later run deletes them");
        return false;
      }
      warnings.accept(
          "a versioned bucket keeps the deleted backups, with their erased documents. Allow s3:ListBucketVersions and s3:DeleteObjectVersion, or let noncurrent versions expire");
    }
    Response response = bucket.send(client -> client.path(prefix + name).method(HttpMethod.DELETE));
    if (response.statusCode()
        != 404) { // some services report an object that an earlier attempt has deleted
      bucket.require(name, response);
    }
    return true;
  }

  /**
   * Deletes the listed versions of an object, the oldest first. Returns false if the bucket refuses
   * that.
   */
  private boolean deleteVersions(String name, XmlElement listed) throws IOException {
    List<XmlElement> versions = new ArrayList<>(listed.childrenWithName("DeleteMarker"));
    versions.addAll(listed.childrenWithName("Version"));
    versions.removeIf(version -> !field(version, "Key").equals(prefix + name));
    for (XmlElement version : versions.reversed()) {
      if (!deleteVersion(name, version)) {
        return false;
      }
    }
    return !versions.isEmpty();
  }
}
