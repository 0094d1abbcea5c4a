package io.defradb.connect.iceberg;

import io.defradb.testing.LayerRules;

class IcebergLayersTest extends LayerRules {}
