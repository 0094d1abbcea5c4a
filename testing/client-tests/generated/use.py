"""Uses the client that openapi-python-client has generated. Arguments: the API's URL, and a key."""
import io
import json
import sys

from defra_db_api_client import AuthenticatedClient
from defra_db_api_client.api.collection import collection_create, collection_get
from defra_db_api_client.api.graphql import graphql_post
from defra_db_api_client.api.schema import add_schema
from defra_db_api_client.api.transaction import new_transaction, transaction_commit
from defra_db_api_client.models import Document, GraphqlPostBody
from defra_db_api_client.types import File

client = AuthenticatedClient(base_url=sys.argv[1], token=sys.argv[2], raise_on_unexpected_status=True)


def names():
    body = GraphqlPostBody(query="{ Python(order: {name: ASC}) { name } }")
    return [row["name"] for row in graphql_post.sync(client=client, body=body).data["Python"]]


types = add_schema.sync(client=client, body=File(io.BytesIO(b"type Python { name: String }")))
tx = new_transaction.sync(client=client).id
documents = [Document.from_dict({"name": name}) for name in "cab"]
created = collection_create.sync("Python", client=client, body=documents, return_i_ds=True, x_defradb_tx=str(tx))
before = names()
transaction_commit.sync_detailed(tx, client=client)
by_id = [collection_get.sync("Python", doc_id, client=client)["name"] for doc_id in created.doc_i_ds]
print(json.dumps({"type": types[0].name, "before": before, "after": names(), "byId": by_id}))
