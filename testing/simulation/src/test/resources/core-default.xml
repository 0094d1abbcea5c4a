<?xml version="1.0" encoding="UTF-8"?>
<!-- Hides Hadoop's large file of this name, which Iceberg would parse for each Parquet file. -->
<configuration/>
