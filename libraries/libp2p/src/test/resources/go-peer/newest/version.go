package main

import (
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/p2p/protocol/autonatv2"
)

var errNoServer = autonatv2.ErrNoPeers

// adjust changes what keeps this version from working in a test: nothing.
func adjust(host.Host) {}

// serveChecks starts client and server of AutoNAT v2.
func serveChecks(own host.Host, dialer host.Host) (*autonatv2.AutoNAT, error) {
	checks, err := autonatv2.New(dialer, allowPrivate())
	if err != nil {
		return nil, err
	}
	return checks, checks.Start(own)
}
