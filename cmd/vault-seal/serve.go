package main

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"sync"
	"time"

	"custom-vault/internal/platform/display"
	"custom-vault/internal/platform/exit"
	"custom-vault/internal/respond/direct"
	"custom-vault/internal/respond/halt"
	signing "custom-vault/internal/respond/order"
	"custom-vault/internal/respond/sealer"
)

// service takes the orders for one node straight from managers.
type service struct {
	source  source
	stderr  io.Writer
	keyPair sealer.KeyPair

	mu     sync.Mutex
	cfg    sealer.Config // the last good one
	unread string        // why the file is not used, as it was last said
	token  direct.Report

	// admitting lets one order at a time be judged. mark is ahead of the memory's, which is written after the seal.
	admitting sync.Mutex
	mark      signing.Mark
}

// serve runs until ctx ends, and then finishes the orders that it has taken.
func serve(ctx context.Context, from source, stderr io.Writer) int {
	s := &service{source: from, stderr: stderr}
	var err error
	if s.cfg, err = s.load(); err == nil {
		_, err = s.keyPair.Load(s.cfg.Serve)
	}
	if err == nil {
		_, err = s.cfg.PublicKeys()
	}
	if err != nil {
		fmt.Fprintf(stderr, "vault-seal: %v\n", err)
		return exit.Usage
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", s.cfg.Serve.Listen)
	if err != nil {
		fmt.Fprintf(stderr, "vault-seal: %v\n", err)
		return exit.Failed
	}
	fmt.Fprintf(stderr, "vault-seal: takes orders for node %s of cluster %s at %s\n", s.cfg.Nodes[0].Name, s.cfg.Cluster, listener.Addr())
	var renewing sync.WaitGroup
	defer renewing.Wait()
	renewing.Go(func() { s.keepToken(ctx) })
	direct.Server{
		Certificate: s.certificate, Status: s.status,
		Keys: func() ([]ed25519.PublicKey, error) { return s.current().PublicKeys() },
		Obey: func(signed string, report func(direct.Report)) { s.obey(context.WithoutCancel(ctx), signed, report) },
		Rejected: func(from netip.Addr, why error) {
			fmt.Fprintf(stderr, "vault-seal: a connection from %s was turned away: %s\n", from, display.Line(why.Error(), 300))
		},
	}.Serve(ctx, listener)
	return exit.Done
}

func (s *service) load() (sealer.Config, error) {
	cfg, err := s.source.load()
	switch {
	case err != nil:
	case cfg.Serve == nil:
		err = fmt.Errorf("configuration %s has no section serve", s.source.file)
	case len(cfg.Nodes) > 1:
		err = errors.New("a service seals one node, and the configuration has several: name it with -node")
	}
	return cfg, err
}

// current is the configuration as it was last read.
func (s *service) current() sealer.Config {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.cfg
}

// reload reads the configuration again. One that somebody has broken must not keep Vault open, so the last good one stays.
func (s *service) reload() sealer.Config {
	cfg, err := s.load()
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		s.cfg, s.unread = cfg, ""
	} else if s.unread != err.Error() {
		s.unread = err.Error()
		fmt.Fprintf(s.stderr, "vault-seal: goes on with the configuration from before: %v\n", err)
	}
	return s.cfg
}

func (s *service) certificate() (*tls.Certificate, error) {
	pair, _ := s.keyPair.Load(s.current().Serve) // the start has found a good one; vault-seal check tells of a bad one
	return pair, nil
}

// status comes before each order, which so goes by the file as it is now.
func (s *service) status() direct.Status {
	cfg := s.reload()
	halted, _ := halt.On(cfg.HaltFile)
	s.mu.Lock()
	defer s.mu.Unlock()
	return direct.Status{Version: version, Cluster: cfg.Cluster, Node: cfg.Nodes[0].Name, Halted: halted, Token: s.token}
}

func reportOf(line sealer.Line) direct.Report {
	return direct.Report{Level: string(line.Level), Text: line.Said(), Reason: string(line.Code()), Accessor: line.Accessor}
}

func (s *service) obey(ctx context.Context, signed string, report func(direct.Report)) {
	cfg, r := s.current(), newReporter(s.stderr)
	r.also = func(line sealer.Line) {
		if line.Node != sealer.NoNode || line.Level != sealer.Error { // a fault of this host's memory is no outcome of the node
			report(reportOf(line))
		}
	}
	memory, memoryErr := sealer.OpenMemory(cfg.MemoryDir)
	defer func() { _ = memory.Close() }() // what is written through it is on the disk already

	s.admitting.Lock()
	marks, err := memory.Marks()
	marks.Direct = cmp.Or(s.mark, marks.Direct) // the file may lag behind
	admission := sealer.AdmitDirect(cfg, signed, marks, time.Now())
	if admission.Refused == "" && !admission.Drill {
		s.mark = admission.Mark
	}
	s.admitting.Unlock()

	// A drill's line in the agent's file would pass for proof that the way through Wazuh works.
	if r.file = cfg.ReportFile; admission.Drill {
		r.file = ""
	}
	h := &host{reporter: r, cfg: cfg, memory: memory, direct: true, advance: func(signing.Mark) error {
		s.admitting.Lock()
		defer s.admitting.Unlock()
		return memory.AdvanceDirect(s.mark)
	}}
	h.carryOut(ctx, sealer.Message{}, admission, errors.Join(memoryErr, err))
}
