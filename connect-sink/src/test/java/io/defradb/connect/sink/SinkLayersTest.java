package io.defradb.connect.sink;

import io.defradb.testing.LayerRules;

class SinkLayersTest extends LayerRules {}
