package io.defradb.cli.client;

import java.util.Map;

/** Adds the remedy to errors that must keep the words of the Go node. */
final class Remedies {
  private static final String START = "Start the node with --document-acp-type local";

  /** By a part of the error's text. */
  private static final Map<String, String> REMEDIES =
      Map.of(
          "policyID specified does not exist",
          "Add the policy with this ID: defradb client acp document policy add --id ID -f FILE",
          "policy creator can not be empty",
          "Give an identity with -i FILE, which defradb identity new creates",
          "without acp",
          START,
          "ACP not available",
          START);

  private Remedies() {}

  static String addTo(String error) {
    return REMEDIES.entrySet().stream()
        .filter(remedy -> error.contains(remedy.getKey()))
        .findFirst()
        .map(remedy -> error + "\n" + remedy.getValue())
        .orElse(error);
  }
}
