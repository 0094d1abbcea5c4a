package main

import (
	"context"
	"errors"
	"reflect"
	"strings"
	"time"
	"unsafe"

	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/p2p/host/autonat"
	"github.com/libp2p/go-libp2p/p2p/protocol/autonatv2"
	"github.com/multiformats/go-multiaddr"
)

// check asks a connected peer to dial an address of this one. AutoNAT learns only after the
// connection is made that the peer is a server, so until then it is asked again.
func check(ctx context.Context, checks *autonatv2.AutoNAT, text string) (string, error) {
	address, err := multiaddr.NewMultiaddr(text)
	if err != nil {
		return "", err
	}
	request := autonatv2.Request{Addr: address, SendDialData: true}
	result, err := checks.GetReachability(ctx, []autonatv2.Request{request})
	for errors.Is(err, errNoServer) && ctx.Err() == nil {
		time.Sleep(10 * time.Millisecond)
		result, err = checks.GetReachability(ctx, []autonatv2.Request{request})
	}
	return result.Reachability.String(), err
}

// checkByVersion1 does the same by AutoNAT v1. Its argument is the peer's ID and the address.
func checkByVersion1(ctx context.Context, own host.Host, argument string) (string, error) {
	idText, addressText, _ := strings.Cut(argument, " ")
	server, err := peer.Decode(idText)
	if err != nil {
		return "", err
	}
	address, err := multiaddr.NewMultiaddr(addressText)
	if err != nil {
		return "", err
	}
	addresses := func() []multiaddr.Multiaddr { return []multiaddr.Multiaddr{address} }
	err = autonat.NewAutoNATClient(own, addresses, nil).DialBack(ctx, server)
	if autonat.IsDialError(err) {
		return "Private", nil
	}
	return "Public", err
}

// allowPrivate returns the options that go-libp2p has for its own tests on one machine: private
// addresses are checked, and a server may be asked again at once.
func allowPrivate() autonatv2.AutoNATOption {
	kind := reflect.TypeOf(autonatv2.AutoNATOption(nil))
	option := reflect.MakeFunc(kind, func(settings []reflect.Value) []reflect.Value {
		field := settings[0].Elem().FieldByName("allowPrivateAddrs")
		*(*bool)(unsafe.Pointer(field.UnsafeAddr())) = true
		if pause := settings[0].Elem().FieldByName("throttlePeerDuration"); pause.IsValid() {
			*(*time.Duration)(unsafe.Pointer(pause.UnsafeAddr())) = 0
		}
		return []reflect.Value{reflect.Zero(kind.Out(0))}
	})
	return option.Interface().(autonatv2.AutoNATOption)
}
