package io.defradb.sourcehub;

import io.defradb.document.DocId;
import io.defradb.sourcehub.chain.AcpCommands;
import io.defradb.sourcehub.chain.AcpQueries;
import io.defradb.sourcehub.chain.Profile;

/** The services that the transactions and the watcher of one database share. */
record Chain(AcpQueries queries, AcpCommands commands, ResourceViews views) {
  Profile profile() {
    return queries.profile();
  }

  String objectId(DocId docId) {
    return profile().objectId(docId.text());
  }
}
