package io.defradb.storage;

import io.defradb.testing.LayerRules;

class StorageLayersTest extends LayerRules {}
