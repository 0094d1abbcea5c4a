// A libp2p peer that a test directs: commands come as lines of JSON, each is answered by one.
// LISTEN is the address to listen on; CERTIFICATE and KEY are the PEM files for secure WebSockets;
// with MDNS, it searches for peers in the local network; ANNOUNCE is its public address;
// NAT is a further service: dcutr or autonat.
import { readFileSync } from 'node:fs'
import { createInterface } from 'node:readline'

import { createLibp2p } from 'libp2p'
import { tcp } from '@libp2p/tcp'
import { webSockets } from '@libp2p/websockets'
import { mdns } from '@libp2p/mdns'
import { noise } from '@chainsafe/libp2p-noise'
import { yamux } from '@chainsafe/libp2p-yamux'
import { identify, identifyPush } from '@libp2p/identify'
import { ping } from '@libp2p/ping'
import { gossipsub } from '@chainsafe/libp2p-gossipsub'
import { kadDHT, passthroughMapper } from '@libp2p/kad-dht'
import { circuitRelayTransport, circuitRelayServer } from '@libp2p/circuit-relay-v2'
import { dcutr } from '@libp2p/dcutr'
import { autoNAT } from '@libp2p/autonat'
import { Netmask } from 'netmask'
import { generateKeyPair } from '@libp2p/crypto/keys'
import { multiaddr } from '@multiformats/multiaddr'
import { peerIdFromString } from '@libp2p/peer-id'

// Tests use addresses for documentation as public ones.
const contains = Netmask.prototype.contains
Netmask.prototype.contains = function (ip) {
  return this.base !== '198.51.100.0' && contains.call(this, ip)
}

// QUIC is a native library, which is not there for every platform.
const quic = await import('@chainsafe/libp2p-quic').then(({ quic }) => [quic()], () => [])

// The type of its key: Ed25519 unless another one is given.
const privateKey = await generateKeyPair(process.argv[2] ?? 'Ed25519')
const say = line => process.stdout.write(JSON.stringify(line) + '\n')
const received = []
const discovered = []
const { LISTEN, CERTIFICATE, KEY, MDNS, ANNOUNCE, NAT } = process.env
const https = CERTIFICATE && { cert: readFileSync(CERTIFICATE), key: readFileSync(KEY) }

const node = await createLibp2p({
  privateKey,
  addresses: { listen: [LISTEN ?? '/ip4/127.0.0.1/tcp/0'], appendAnnounce: ANNOUNCE ? [ANNOUNCE] : [] },
  transports: [tcp(), ...quic, webSockets({ https }), circuitRelayTransport()],
  peerDiscovery: MDNS ? [mdns()] : [],
  connectionEncrypters: [noise()],
  streamMuxers: [yamux()],
  // A busy machine can miss the default limits of a few seconds.
  connectionManager: { dialTimeout: 60000, inboundUpgradeTimeout: 60000 },
  connectionMonitor: { enabled: false },
  services: {
    identify: identify(),
    identifyPush: identifyPush(),
    ping: ping(),
    ...(NAT === 'dcutr' && { dcutr: dcutr({ timeout: 20000 }) }),
    ...(NAT === 'autonat' && { autonat: autoNAT() }),
    relay: circuitRelayServer(),
    dht: kadDHT({
      protocol: '/ipfs/lan/kad/1.0.0', clientMode: false, peerInfoMapper: passthroughMapper
    }),
    pubsub: gossipsub({ allowPublishToZeroTopicPeers: true, floodPublish: true })
  }
})

node.services.pubsub.addEventListener('message', event => received.push({
  topic: event.detail.topic,
  from: event.detail.from?.toString(),
  data: Buffer.from(event.detail.data).toString('hex')
}))

node.addEventListener('peer:discovery', event => discovered.push(event.detail.id.toString()))

await node.handle('/echo/1.0.0', ({ stream }) => {
  stream.sink(stream.source).catch(fault => stream.abort(fault))
}, { runOnLimitedConnection: true })

const commands = {
  dial: async ({ address }) => {
    await node.dial(multiaddr(address))
    return {}
  },
  // Returns the addresses that it announces: public ones only after AutoNAT has confirmed them.
  addresses: async () => ({ addresses: node.getMultiaddrs().map(String) }),
  hangUp: async ({ peer }) => {
    await node.hangUp(peerIdFromString(peer))
    return {}
  },
  // Reserves a slot at a relay and returns the relayed addresses.
  reserve: async ({ address }) => {
    await node.components.transportManager.listen([multiaddr(address + '/p2p-circuit')])
    return { addresses: node.getMultiaddrs().map(String).filter(own => own.includes('p2p-circuit')) }
  },
  ping: async ({ peer }) => ({ millis: await node.services.ping.ping(peerIdFromString(peer)) }),
  protocols: async ({ peer }) => ({
    protocols: (await node.peerStore.get(peerIdFromString(peer))).protocols
  }),
  echo: async ({ peer, bytes }) => {
    const stream = await node.dialProtocol(peerIdFromString(peer), '/echo/1.0.0', { runOnLimitedConnection: true })
    const sent = new Uint8Array(bytes).fill(7)
    const done = stream.sink((async function * () {
      for (let at = 0; at < bytes; at += 65536) yield sent.subarray(at, Math.min(bytes, at + 65536))
    })())
    let count = 0
    for await (const part of stream.source) {
      for (const byte of part.subarray()) if (byte === 7) count++
    }
    await done
    return { count }
  },
  subscribe: async ({ topic }) => {
    node.services.pubsub.subscribe(topic)
    return {}
  },
  subscribers: async ({ topic }) => ({
    subscribers: node.services.pubsub.getSubscribers(topic).map(String)
  }),
  publish: async ({ topic, data }) => {
    const sent = await node.services.pubsub.publish(topic, Buffer.from(data, 'hex'))
    return { recipients: sent.recipients.map(String) }
  },
  received: async () => ({ messages: received }),
  discovered: async () => ({ peers: discovered }),
  findNode: async ({ peer }) => {
    const found = await node.peerRouting.findPeer(
      peerIdFromString(peer), { signal: AbortSignal.timeout(60000) })
    return { addresses: found.multiaddrs.map(String) }
  }
}

say({ id: node.peerId.toString(), addresses: node.getMultiaddrs().map(String) })

for await (const line of createInterface({ input: process.stdin })) {
  const command = JSON.parse(line)
  try {
    say(await commands[command.do](command))
  } catch (fault) {
    say({ error: String(fault?.stack ?? fault) })
  }
}
await node.stop()
process.exit(0)
