package io.defradb.connect.source;

import io.defradb.testing.LayerRules;

class SourceLayersTest extends LayerRules {}
