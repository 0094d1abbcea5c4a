package io.defradb.objects;

import io.defradb.testing.LayerRules;

class ObjectsLayersTest extends LayerRules {}
