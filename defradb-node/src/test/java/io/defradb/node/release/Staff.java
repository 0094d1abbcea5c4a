package io.defradb.node.release;

import io.defradb.crypto.KeyType;
import io.defradb.identity.Identity;
import io.defradb.node.testing.Person;
import java.io.IOException;

/** The policy and the people of protected documents. Stored samples contain these identities. */
final class Staff {
  static final Person ANN = person("11");
  static final Person BOB = person("22");

  /** A colleague reads a document, but not its fields with the permission {@code pay}. */
  static final String POLICY =
      """
      name: staff
      resources:
        employee:
          permissions:
            read: {expr: owner + colleague}
            update: {expr: owner}
            delete: {expr: owner}
            pay: {expr: owner}
          relations:
            owner: {types: [actor]}
            colleague: {types: [actor]}
      """;

  static final String SALARY = "salary: Int @permission(read: \"pay\", update: \"pay\")";

  private Staff() {}

  private static Person person(String digits) {
    return new Person(Identity.parse(KeyType.SECP256K1, digits.repeat(32)));
  }

  /** Adds the policy, and returns the directive that links a type to it. */
  static String addPolicy(NodeProcess node) throws IOException, InterruptedException {
    return link(
        node.sendText(ANN, "POST", "/acp/document/policy", POLICY).get("PolicyID").asText());
  }

  static String link(String policyId) {
    return "@policy(id: \"" + policyId + "\", resource: \"employee\")";
  }
}
