package io.defradb.interop.operations;

import static org.assertj.core.api.Assertions.assertThat;

import io.defradb.client.DefraClient;
import java.util.List;
import java.util.Map;

/** Changes which documents and fields the source may show. */
final class CollectionOperations {
  private final Scene scene;
  private final Workload workload;
  private final DefraClient owner;

  CollectionOperations(Scene scene) {
    this.scene = scene;
    this.workload = scene.workload();
    this.owner = scene.stack().node().owner();
  }

  Map<String, Operation> byName() {
    return Map.of(
        "truncate",
            () ->
                empty(() -> owner.call("POST", "/collections/Customer/truncate?force=true", null)),
        "drop", () -> empty(this::dropAndDefine),
        "cross-filter", () -> twice(workload::crossFilter),
        "change-rights", () -> twice(workload::changeRights),
        "add-field", () -> twice(() -> scene.schemas().addField(scene.anyDataset())),
        "switch-version", this::switchVersion,
        "erase", () -> twice(() -> workload.erase(scene.anyDataset())));
  }

  private void twice(Operation change) throws Exception {
    change.run();
    workload.write();
    change.run();
  }

  /** Removes all customers without deletes, and creates some again under their DocIDs. */
  private void empty(Operation removal) throws Exception {
    workload.write();
    List<String> names = workload.someNames(Dataset.CUSTOMER);
    removal.run();
    scene.operator().expectSweep();
    for (String name : names) {
      workload.create(Dataset.CUSTOMER, name);
    }
    scene.settle();
    workload.fill();
  }

  private void dropAndDefine() throws Exception {
    owner.removeCollections(List.of(Dataset.CUSTOMER.collection), true);
    if (scene.random().nextBoolean()) {
      scene.operator().expectSweep();
      scene
          .operator()
          .watchUntil(() ->
              assertThat(scene.stack().tables().readByJava(Dataset.CUSTOMER).byDocId()).isEmpty());
    }
    scene.schemas().define(Dataset.CUSTOMER);
  }

  private void switchVersion() throws Exception {
    Dataset dataset = scene.anyDataset();
    workload.write();
    scene.schemas().activateAnother(dataset, scene.random());
    if (scene.random().nextBoolean()) {
      scene.settle();
    } else {
      workload.write();
    }
    scene.schemas().activateAnother(dataset, scene.random());
  }
}
