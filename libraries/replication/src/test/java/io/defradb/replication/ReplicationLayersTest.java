package io.defradb.replication;

import io.defradb.testing.LayerRules;

class ReplicationLayersTest extends LayerRules {}
