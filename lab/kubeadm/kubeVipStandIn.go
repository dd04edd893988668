// A stand-in for kube-vip in ARP mode: the holder of a Lease has the VIP. It reads the variables that the lab sets.
// With svc_enable it also competes for the Services' Lease, but it announces no Service.
package main

import (
	"context"
	"log"
	"math"
	"os"
	"os/signal"
	"slices"
	"sync"
	"time"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
	coordination "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/leaderelection"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

// As with kube-vip, a new holder announces the VIP at the next tick, not at once.
const announceInterval = 3 * time.Second

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func seconds(variable string) time.Duration {
	return must(time.ParseDuration(os.Getenv(variable) + "s"))
}

// compete returns once the Lease is lost, or released because ctx is done.
func compete(ctx context.Context, name string, won func()) {
	config := must(clientcmd.BuildConfigFromFlags(os.Getenv("kubernetes_addr"), os.Getenv("k8s_config_file")))
	lock := &resourcelock.LeaseLock{Client: must(coordination.NewForConfig(config))}
	lock.LeaseMeta.Namespace, lock.LeaseMeta.Name = "kube-system", name
	lock.LockConfig.Identity = must(os.Hostname())
	leaderelection.RunOrDie(ctx, leaderelection.LeaderElectionConfig{
		Lock:            lock,
		ReleaseOnCancel: true,
		LeaseDuration:   seconds("vip_leaseduration"),
		RenewDeadline:   seconds("vip_renewdeadline"),
		RetryPeriod:     seconds("vip_retryperiod"),
		Callbacks: leaderelection.LeaderCallbacks{
			OnStartedLeading: func(context.Context) { won() },
			OnStoppedLeading: func() {},
		},
	})
}

// announce broadcasts an ARP announcement (RFC 5227).
func announce(link *netlink.LinkAttrs, ip []byte) error {
	socket := must(unix.Socket(unix.AF_PACKET, unix.SOCK_RAW, 0))
	defer unix.Close(socket)
	ethernet := slices.Concat(slices.Repeat([]byte{0xff}, 6), link.HardwareAddr, []byte{8, 6})
	request := slices.Concat([]byte{0, 1, 8, 0, 6, 4, 0, 1}, link.HardwareAddr, ip, make([]byte, 6), ip)
	return unix.Sendto(socket, slices.Concat(ethernet, request), 0, &unix.SockaddrLinklayer{Ifindex: link.Index})
}

func main() {
	link := must(netlink.LinkByName(os.Getenv("vip_interface")))
	vip := must(netlink.ParseAddr(os.Getenv("address") + "/32"))
	vip.ValidLft = math.MaxInt // With no preferred lifetime, the address is deprecated.
	_ = netlink.AddrDel(link, vip)

	ctx, stop := signal.NotifyContext(context.Background(), unix.SIGTERM)
	won := make(chan bool, 1)
	var elections sync.WaitGroup
	elections.Go(func() {
		compete(ctx, "plndr-cp-lock", func() { won <- true })
		stop()
	})
	if os.Getenv("svc_enable") == "true" {
		elections.Go(func() { compete(ctx, "plndr-svcs-lock", func() {}) })
	}

	ticks, holds := time.Tick(announceInterval), false
	for ctx.Err() == nil {
		select {
		case holds = <-won:
			must(0, netlink.AddrReplace(link, vip))
		case <-ticks:
			if holds {
				must(0, announce(link.Attrs(), vip.IP.To4()))
			}
		case <-ctx.Done():
		}
	}
	if os.Getenv("vip_preserve_on_leadership_loss") != "true" {
		_ = netlink.AddrDel(link, vip)
	}
	elections.Wait()
}
