"""Changes the level of one row of the table lake.customer with PyIceberg, and prints its DocID.

Usage: plant.py S3_ENDPOINT ACCESS_KEY SECRET POSTGRES_PORT NAME
"""
import sys

import pyarrow
from pyiceberg.catalog import load_catalog
from pyiceberg.expressions import EqualTo

endpoint, key, secret, port, name = sys.argv[1:]

s3 = {"s3.endpoint": endpoint, "s3.region": "us-east-1", "s3.access-key-id": key, "s3.secret-access-key": secret}
catalog = load_catalog("iceberg", uri=f"postgresql+psycopg2://postgres@127.0.0.1:{port}/lake", **s3)
table = catalog.load_table("lake.customer")
row = table.scan(row_filter=EqualTo("name", name)).to_arrow()
[doc_id] = row["_docID"].to_pylist()
level = row.schema.get_field_index("level")
table.overwrite(row.set_column(level, row.field(level), pyarrow.array([-1])), EqualTo("_docID", doc_id))
print(doc_id)
