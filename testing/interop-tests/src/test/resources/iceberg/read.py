"""Prints the rows of Iceberg tables as PyIceberg and DuckDB read them, with values as strings.

Usage: read.py S3_ENDPOINT ACCESS_KEY SECRET METADATA_FILE...
"""
import datetime
import importlib.resources
import json
import sys

import duckdb
from pyiceberg.table import StaticTable

endpoint, key, secret, *tables = sys.argv[1:]


def text(value):
    if isinstance(value, list):
        return "[" + ", ".join(map(text, value)) + "]"
    if isinstance(value, datetime.datetime) and value.tzinfo:
        return value.astimezone(datetime.timezone.utc).isoformat().replace("+00:00", "Z")
    if isinstance(value, datetime.datetime):
        return value.isoformat()
    return "null" if value is None else str(value)


def strings(rows):
    return [{column: text(value) for column, value in row.items()} for row in rows]


def by_pyiceberg(table):
    s3 = {"s3.endpoint": endpoint, "s3.region": "us-east-1", "s3.access-key-id": key, "s3.secret-access-key": secret}
    return strings(StaticTable.from_metadata(table, s3).scan().to_arrow().to_pylist())


def by_duckdb(table):
    result = db.execute("SELECT * FROM iceberg_scan(?)", [table])
    columns = [column[0] for column in result.description]
    return strings(dict(zip(columns, row)) for row in result.fetchall())


# DuckDB downloads nothing, and checks the signatures of the extensions in the packages.
db = duckdb.connect(config={"autoinstall_known_extensions": False})
for name in ("httpfs", "avro", "iceberg"):
    package = importlib.resources.files("duckdb_extension_" + name)
    db.execute(f"LOAD '{package}/extensions/v{duckdb.__version__}/{name}.duckdb_extension'")
db.execute(
    f"CREATE SECRET (TYPE s3, KEY_ID '{key}', SECRET '{secret}', REGION 'us-east-1',"
    f" ENDPOINT '{endpoint.removeprefix('http://')}', URL_STYLE 'path', USE_SSL false)"
)
json.dump({table: {"PyIceberg": by_pyiceberg(table), "DuckDB": by_duckdb(table)} for table in tables}, sys.stdout)
