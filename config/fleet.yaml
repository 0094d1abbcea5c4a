# The fleet of docker-compose.yml and of ./quickstart fleet. All keys: docs/reference/fleet-file.md.
name: airports
hubs:
  - name: hub
    addresses: [/dns4/hub/tcp/9171]
  - name: hub-b
    addresses: [/dns4/hub-b/tcp/9171]
schema: |
  type Airport {
    iata: String @index(unique: true)
    name: String
    city: String
    state: String
    country: String
    latitude: Float
    longitude: Float
    generation: Int
  }
flows:
  - collection: Airport
    direction: both
