package io.defradb.node;

import io.defradb.testing.LayerRules;

class NodeLayersTest extends LayerRules {}
