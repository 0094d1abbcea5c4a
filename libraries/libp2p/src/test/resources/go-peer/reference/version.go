package main

import (
	"crypto/tls"
	"reflect"
	"unsafe"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/p2p/net/swarm"
	"github.com/libp2p/go-libp2p/p2p/protocol/autonatv2"
	"github.com/libp2p/go-libp2p/p2p/protocol/identify"
	"github.com/multiformats/go-multiaddr"
)

var errNoServer = autonatv2.ErrNoValidPeers

func init() {
	identify.ActivationThresh = 1 // hole punching would wait until four peers report the address
}

// adjust lets the QUIC listener send session tickets. Without them, its quic-go panics after a
// handshake if it is compiled by Go 1.25 or newer.
func adjust(own host.Host) {
	address := multiaddr.StringCast("/ip4/127.0.0.1/udp/0/quic-v1")
	quic := own.Network().(*swarm.Swarm).TransportForListening(address)
	identity := reflect.ValueOf(quic).Elem().FieldByName("identity").Elem()
	config := (*tls.Config)(unsafe.Pointer(identity.FieldByName("config").UnsafeAddr()))
	config.SessionTicketsDisabled = false
}

// serveChecks starts client and server of AutoNAT v2.
func serveChecks(own host.Host, dialer host.Host) (*autonatv2.AutoNAT, error) {
	checks, err := autonatv2.New(own, dialer, allowPrivate())
	if err != nil {
		return nil, err
	}
	return checks, checks.Start()
}
