package io.defradb.backup.s3;

import static io.defradb.backup.s3.Bucket.field;

import com.github.davidmoten.aws.lw.client.Response;
import com.github.davidmoten.aws.lw.client.xml.XmlElement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The settings of a bucket that affect the backups below a prefix.
 *
 * @param expires whether a lifecycle rule deletes or archives their objects
 * @param mayHaveVersions whether a plain delete may keep the content
 */
record BucketRules(boolean expires, boolean mayHaveVersions, boolean hasLocks) {
  /** The storage classes whose objects must be thawed before they are read. */
  static final Set<String> ARCHIVES = Set.of("GLACIER", "DEEP_ARCHIVE");

  /** Reads the settings, and warns of each that weakens backups or cannot be read. */
  static BucketRules read(Bucket bucket, String prefix, Consumer<String> warnings)
      throws IOException {
    List<String> denied = new ArrayList<>();
    Map<String, XmlElement> settings = new HashMap<>();
    for (String name : List.of("lifecycle", "versioning", "object-lock")) {
      Response response = bucket.send(client -> client.query(name, ""));
      if (response.isOk() && response.content().length > 0) {
        settings.put(name, bucket.parse(response));
      } else if (response.statusCode() == 403
          || (response.statusCode() >= 500 && response.statusCode() != 501)) {
        denied.add(name);
      }
    }
    if (!denied.isEmpty()) {
      warnings.accept(
          "cannot read these settings of the bucket: "
              + String.join(", ", denied)
              + ". A lifecycle rule would break recent backups, and versioning may keep deleted backups");
    }
    XmlElement none = XmlElement.parse("<None/>");
    List<XmlElement> expiring =
        settings.getOrDefault("lifecycle", none).childrenWithName("Rule").stream()
            .filter(rule -> covers(rule, prefix) && removes(rule))
            .toList();
    expiring.forEach(rule ->
        warnings.accept(
            "the bucket's lifecycle rule \""
                + field(rule, "ID")
                + "\" deletes or archives backups by their age, whatever --keep says. Every backup therefore uploads all files again"));
    XmlElement lock = settings.getOrDefault("object-lock", none);
    if (!field(lock, "Rule", "DefaultRetention", "Mode").isEmpty()) {
      warnings.accept(
          "Object Lock protects each file from its upload on, so only a backup with --full is locked for the whole retention period");
    }
    return new BucketRules(
        !expiring.isEmpty(),
        denied.contains("versioning")
            || !field(settings.getOrDefault("versioning", none), "Status").isEmpty(),
        denied.contains("object-lock") || field(lock, "ObjectLockEnabled").equals("Enabled"));
  }

  /** Returns whether a rule applies to objects of backups, which have no tags. */
  private static boolean covers(XmlElement rule, String prefix) {
    String selected =
        field(rule, "Prefix")
            + field(rule, "Filter", "Prefix")
            + field(rule, "Filter", "And", "Prefix");
    return field(rule, "Status").equals("Enabled")
        && (field(rule, "Filter", "Tag", "Key") + field(rule, "Filter", "And", "Tag", "Key"))
            .isEmpty()
        && Stream.of(prefix + "chunks/", prefix + "backups/")
            .anyMatch(folder -> folder.startsWith(selected) || selected.startsWith(folder));
  }

  private static boolean removes(XmlElement rule) {
    return !(field(rule, "Expiration", "Days") + field(rule, "Expiration", "Date")).isEmpty()
        || rule.childrenWithName("Transition").stream()
            .anyMatch(it -> ARCHIVES.contains(field(it, "StorageClass")));
  }
}
