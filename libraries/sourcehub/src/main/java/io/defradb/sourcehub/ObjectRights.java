package io.defradb.sourcehub;

import io.defradb.multiformats.Sha256;
import io.defradb.sourcehub.chain.ChainErrors;
import io.defradb.sourcehub.wire.Acp;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/**
 * The relationships of one registered object, including that of its owner.
 *
 * @param grants sorted
 */
record ObjectRights(String owner, List<Grant> grants) {
  static final String OWNER = "owner";

  static final String EVERYONE = "*";
  static final int DIGEST_BYTES = 16;
  private static final int ACTORS_MAX = 100;
  private static final String ALL_ACTORS =
      HexFormat.of()
          .formatHex(
              Acp.Subject.newBuilder()
                  .setAllActors(Acp.Empty.getDefaultInstance())
                  .build()
                  .toByteArray());
  private static final Comparator<Grant> ORDER =
      Comparator.comparing(Grant::relation).thenComparing(Grant::subject);

  /**
   * A relationship without its object.
   *
   * @param subject a DID if {@code isActor}, else the encoded set of actors or object
   */
  record Grant(String relation, boolean isActor, String subject, boolean isArchived) {
    static Grant of(Acp.RelationshipRecord record) {
      Acp.Subject subject = record.getRelationship().getSubject();
      return new Grant(
          record.getRelationship().getRelation(),
          subject.hasActor(),
          subject.hasActor()
              ? subject.getActor().getId()
              : HexFormat.of().formatHex(subject.toByteArray()),
          record.getArchived());
    }
  }

  /** Returns the rights of an object that was just registered. */
  static ObjectRights ownedBy(String did) {
    return new ObjectRights(did, List.of(new Grant(OWNER, true, did, false)));
  }

  /** Returns the rights of an object's relationships; throws BUSY if none names the owner. */
  static ObjectRights of(String objectId, List<Grant> grants) {
    String owner =
        grants.stream()
            .filter(
                grant -> grant.isActor && grant.relation.equals(OWNER) && !grant.subject.isEmpty())
            .map(Grant::subject)
            .findFirst()
            .orElseThrow(
                () -> ChainErrors.implausible(objectId + " has relationships, but no owner"));
    return new ObjectRights(owner, grants.stream().sorted(ORDER).toList());
  }

  /**
   * Returns the grants on which the permissions of one actor depend. The chain decides alike for
   * all objects of a resource that have equal such grants.
   *
   * @param followed the relations that expressions follow to other objects, as in {@code a->b}
   */
  List<Grant> concerning(String did, Set<String> followed) {
    return grants.stream()
        .filter(it -> !it.isActor || it.subject.equals(did) || followed.contains(it.relation))
        .toList();
  }

  /**
   * Returns the DIDs that have relationships, or only {@link #EVERYONE} if they are many or a set
   * of actors has one. The chain is public, so naming too many reveals nothing.
   */
  List<String> actors() {
    List<String> actors =
        grants.stream().map(it -> it.isActor ? it.subject : EVERYONE).distinct().toList();
    return actors.size() > ACTORS_MAX || actors.contains(EVERYONE) ? List.of(EVERYONE) : actors;
  }

  /** Returns whether the rights also depend on another object, such as a group. */
  boolean dependsOnOtherObject() {
    return grants.stream().anyMatch(it -> !it.isActor && !it.subject.equals(ALL_ACTORS));
  }

  /** Returns a digest that changes with the relationships. */
  byte[] digest() {
    var text = new StringBuilder();
    for (Grant grant : grants) {
      text.append(grant.relation)
          .append('\0')
          .append(grant.subject)
          .append('\0')
          .append(grant.isArchived)
          .append('\0');
    }
    return Arrays.copyOf(
        Sha256.hash(text.toString().getBytes(StandardCharsets.UTF_8)), DIGEST_BYTES);
  }
}
