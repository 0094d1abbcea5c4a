package io.defradb.acp.policy;

import io.defradb.multiformats.Bytes;
import io.defradb.multiformats.Sha256;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * An access control policy that has been parsed but not yet validated.
 *
 * @param actor the name of actors among the types of relations
 */
public record PolicyDraft(String name, String actor, SortedMap<String, Resource> resources) {
  public PolicyDraft {
    resources = Collections.unmodifiableSortedMap(new TreeMap<>(resources));
  }

  /**
   * Returns the policy ID, a digest in lower hex. It depends on names, expressions and the {@code
   * number} of the policy in its store.
   */
  String id(long number) {
    MessageDigest digest = Sha256.newDigest();
    update(digest, name);
    resources.forEach((resourceName, resource) -> {
      update(digest, resourceName);
      resource.relations().keySet().forEach(relation -> update(digest, relation));
      resource
          .permissions()
          .forEach((permission, expression) -> {
            update(digest, permission);
            update(digest, expression);
          });
    });
    byte[] definition = digest.digest();
    digest.update(definition);
    update(digest, Long.toUnsignedString(number));
    return Bytes.wrap(digest.digest()).toHex();
  }

  private static void update(MessageDigest digest, String text) {
    digest.update(text.getBytes(StandardCharsets.UTF_8));
  }
}
