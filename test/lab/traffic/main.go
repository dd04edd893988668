// An application without any shutdown logic (`traffic serve`), and a client inside the cluster (`traffic client`).
package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/gorilla/websocket"
)

func main() {
	if os.Args[1] == "client" {
		client(os.Args[2], os.Args[3])
	} else {
		go serve()
	}
	// PID 1 ignores a signal that it does not handle.
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	<-stop
}

func serve() {
	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, "ok") })
	http.HandleFunc("/work", func(w http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		time.Sleep(100 * time.Millisecond)
		fmt.Fprint(w, "done")
	})
	http.HandleFunc("/ws", func(w http.ResponseWriter, r *http.Request) {
		session, err := (&websocket.Upgrader{}).Upgrade(w, r, nil)
		if err != nil {
			return
		}
		defer session.Close()
		for {
			kind, message, err := session.ReadMessage()
			if err != nil || session.WriteMessage(kind, message) != nil {
				return
			}
		}
	})
	log.Fatal(http.ListenAndServe(":8080", nil))
}

// Appends one line to the file for each attempt: its kind, the time, and "ok" or the error. It retries nothing.
func client(address string, file string) {
	out, err := os.OpenFile(file, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	if err != nil {
		log.Fatal(err)
	}
	repeat := func(kind string, attempt func() error) {
		for range time.Tick(200 * time.Millisecond) {
			go func() {
				result := "ok"
				if err := attempt(); err != nil {
					result = err.Error()
				}
				fmt.Fprintln(out, kind, time.Now().UTC().Format("15:04:05.000"), result)
			}()
		}
	}
	post := func(keepAlive bool) func() error {
		client := &http.Client{Timeout: 15 * time.Second, Transport: &http.Transport{DisableKeepAlives: !keepAlive}}
		return func() error {
			response, err := client.Post("http://"+address+"/work", "text/plain", strings.NewReader("order"))
			if err != nil {
				return err
			}
			defer response.Body.Close()
			_, err = io.Copy(io.Discard, response.Body)
			return err
		}
	}
	go repeat("dns", lookUp)
	go repeat("dns-one-socket", queryFromOneSocket())
	go repeat("new", post(false))
	go repeat("keep-alive", post(true))
}

// Fails if the resolver needed a second query, which would hide a refused or lost one.
func lookUp() error {
	queries := 0
	resolver := net.Resolver{PreferGo: true, Dial: func(ctx context.Context, network, server string) (net.Conn, error) {
		queries++
		return (&net.Dialer{}).DialContext(ctx, network, server)
	}}
	_, err := resolver.LookupIP(context.Background(), "ip4", "kubernetes.default.svc.cluster.local.")
	if err == nil && queries > 1 {
		return fmt.Errorf("needed %d queries", queries)
	}
	return err
}

// As nginx and c-ares do. All queries then share one conntrack entry, and so one CoreDNS pod.
func queryFromOneSocket() func() error {
	socket, err := net.Dial("udp", "10.96.0.10:53")
	if err != nil {
		log.Fatal(err)
	}
	header, question := "\x00\x01\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00", "\x00\x00\x01\x00\x01"
	query := header + "\x0akubernetes\x07default\x03svc\x07cluster\x05local" + question
	var lock sync.Mutex
	return func() error {
		lock.Lock()
		defer lock.Unlock()
		socket.SetDeadline(time.Now().Add(5 * time.Second))
		if _, err := io.WriteString(socket, query); err != nil {
			return err
		}
		_, err := socket.Read(make([]byte, 512))
		return err
	}
}
