// A go-libp2p peer that a test directs: it answers each line of its input by one line.
package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"sort"
	"strings"
	"time"

	"github.com/libp2p/go-libp2p"
	"github.com/libp2p/go-libp2p/core/host"
	"github.com/libp2p/go-libp2p/core/network"
	"github.com/libp2p/go-libp2p/core/peer"
	"github.com/libp2p/go-libp2p/core/protocol"
	"github.com/libp2p/go-libp2p/p2p/discovery/mdns"
	"github.com/libp2p/go-libp2p/p2p/protocol/autonatv2"
	"github.com/libp2p/go-libp2p/p2p/protocol/circuitv2/client"
	manet "github.com/multiformats/go-multiaddr/net"
)

const echo = "/echo/1.0.0"

var found discoveries

func main() {
	manet.Unroutable4 = nil // tests use addresses for documentation as public ones
	own, err := libp2p.New(
		libp2p.ListenAddrStrings(os.Args[1]),
		libp2p.ForceReachabilityPublic(), // a relay that may be private does not serve
		libp2p.EnableRelayService(),
		libp2p.EnableNATService(),
		libp2p.EnableHolePunching(),
	)
	if err != nil {
		panic(err)
	}
	adjust(own)
	own.SetStreamHandler(echo, func(stream network.Stream) {
		_, _ = io.Copy(stream, stream)
		_ = stream.Close()
	})
	dialer, err := libp2p.New(libp2p.NoListenAddrs)
	if err != nil {
		panic(err)
	}
	checks, err := serveChecks(own, dialer)
	if err != nil {
		panic(err)
	}
	lines := bufio.NewScanner(os.Stdin)
	for lines.Scan() {
		command, argument, _ := strings.Cut(lines.Text(), " ")
		answer, err := run(own, checks, command, argument)
		if err != nil {
			answer = "failed: " + strings.ReplaceAll(err.Error(), "\n", " ")
		}
		fmt.Println(answer)
	}
}

func run(own host.Host, checks *autonatv2.AutoNAT, command string, argument string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	ctx = network.WithAllowLimitedConn(ctx, "test")
	switch command {
	case "id":
		return own.ID().String(), nil
	case "addresses":
		var texts []string
		for _, address := range own.Addrs() {
			texts = append(texts, address.String()+"/p2p/"+own.ID().String())
		}
		return strings.Join(texts, " "), nil
	case "protocols":
		return strings.Join(protocol.ConvertToStrings(own.Mux().Protocols()), " "), nil
	case "reserve":
		relay, err := peer.AddrInfoFromString(argument)
		if err != nil {
			return "", err
		}
		if err := own.Connect(ctx, *relay); err != nil {
			return "", err
		}
		reservation, err := client.Reserve(ctx, own, *relay)
		if err != nil {
			return "", err
		}
		return fmt.Sprintf("reserved %d", len(reservation.Addrs)), nil
	case "connect":
		target, err := peer.AddrInfoFromString(argument)
		if err != nil {
			return "", err
		}
		if err := own.Connect(ctx, *target); err != nil {
			return "", err
		}
		return ways(own, target.ID), nil
	case "check":
		return check(ctx, checks, argument)
	case "check-v1":
		return checkByVersion1(ctx, own, argument)
	case "remove":
		own.RemoveStreamHandler(protocol.ID(argument))
		return "removed", nil
	case "search":
		return "searching", mdns.NewMdnsService(own, "", &found).Start()
	case "discovered":
		return found.String(), nil
	case "ways":
		id, err := peer.Decode(argument)
		return ways(own, id), err
	case "echo":
		id, err := peer.Decode(argument)
		if err != nil {
			return "", err
		}
		stream, err := own.NewStream(ctx, id, echo)
		if err != nil {
			return "", err
		}
		if _, err := stream.Write([]byte("hello")); err != nil {
			return "", err
		}
		if err := stream.CloseWrite(); err != nil {
			return "", err
		}
		answer, err := io.ReadAll(stream)
		return string(answer), err
	}
	return "", fmt.Errorf("unknown command %s", command)
}

func ways(own host.Host, id peer.ID) string {
	var texts []string
	for _, connection := range own.Network().ConnsToPeer(id) {
		if strings.Contains(connection.RemoteMultiaddr().String(), "p2p-circuit") {
			texts = append(texts, "relayed")
		} else {
			texts = append(texts, "direct")
		}
	}
	sort.Strings(texts)
	return strings.Join(texts, " ")
}
