package io.defradb.node.release;

import java.nio.file.Path;

/** Names the files that {@link ReleaseSamplesMaker} has made with the program of one release. */
record ReleaseSamples(String release) {
  static final String PASSPHRASE = "sample passphrase";

  /** Returns the node of {@link SamplePeers}, which {@link StoredVersionsTest} opens, too. */
  Path node() {
    return SampleFiles.STORES.resolve(release + "-peers.zip");
  }

  RecordedReads nodeReads() {
    return new RecordedReads(SampleFiles.STORES.resolve(release + "-peers.txt"));
  }

  Path zip(String name) {
    return SampleFiles.RELEASES.resolve(release + "/" + name + ".zip");
  }

  /** Returns the file with the API key that the node {@code logins} has issued. */
  Path apiKey() {
    return SampleFiles.RELEASES.resolve(release + "/logins-api-key.txt");
  }

  RecordedReads reads(String name) {
    return new RecordedReads(SampleFiles.RELEASES.resolve(release + "/" + name + ".txt"));
  }
}
