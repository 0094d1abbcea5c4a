package io.defradb.sourcehub;

import io.defradb.testing.LayerRules;

class SourcehubLayersTest extends LayerRules {}
