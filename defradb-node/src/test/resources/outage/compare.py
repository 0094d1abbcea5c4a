"""Usage: compare.py HUB... SITE=DEVICE...

Compares the documents of a fleet by GraphQL queries alone, and prints each difference. Hubs must
be equal. A device must have the settings and tallies of its site, and no reading that hubs lack.
"""
import json, sys, urllib.request

FIELDS = {"Reading": "value", "Setting": "value", "Tally": "total"}
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def documents(address, name):
    query = json.dumps({"query": "{ %s { _docID id site %s } }" % (name, FIELDS[name])})
    with HTTP.open(f"http://{address}/api/v0/graphql", query.encode(), timeout=120) as response:
        return {row["_docID"]: row for row in json.load(response)["data"][name]}


hubs = [word for word in sys.argv[1:] if "=" not in word]
devices = [word.split("=") for word in sys.argv[1:] if "=" in word]
for name in FIELDS:
    first = documents(hubs[0], name)
    for site, address in [(None, hub) for hub in hubs[1:]] + devices:
        actual = documents(address, name)
        expected = {key: row for key, row in first.items() if site in (None, row["site"])}
        may_evict = site is not None and name == "Reading"
        for key in sorted(actual.keys() if may_evict else actual.keys() | expected.keys()):
            if actual.get(key) != expected.get(key):
                print(f"{name}: {hubs[0]} has {expected.get(key)}, {address} has {actual.get(key)}")
