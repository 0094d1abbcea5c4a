package main

import (
	"strings"
	"sync"

	"github.com/libp2p/go-libp2p/core/peer"
)

// discoveries collects the IDs of the peers that mDNS finds.
type discoveries struct {
	ids sync.Map
}

func (found *discoveries) HandlePeerFound(other peer.AddrInfo) {
	found.ids.Store(other.ID.String(), true)
}

func (found *discoveries) String() string {
	var texts []string
	found.ids.Range(func(id, _ any) bool {
		texts = append(texts, id.(string))
		return true
	})
	return strings.Join(texts, " ")
}
