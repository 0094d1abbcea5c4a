package io.defradb.engine;

import io.defradb.testing.LayerRules;

class EngineLayersTest extends LayerRules {}
