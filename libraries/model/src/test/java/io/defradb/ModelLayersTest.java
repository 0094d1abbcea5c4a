package io.defradb;

import io.defradb.testing.LayerRules;

class ModelLayersTest extends LayerRules {}
