package company

import (
	"strings"
	"time"
)

// legacyMount is a kv engine of version 1.
const legacyMount = "legacy"

// legacy is what an untidy company has never cleaned up.
type legacy struct {
	// paths are the secrets in legacyMount that are still in use.
	paths []string
	// servers is one AppRole that several VMs share.
	servers *job
	// buildServer uses buildToken, a periodic token without an entity.
	buildServer *job
	buildToken  *token
}

// provisionLegacy also gives each team old versions of its secrets, and a folder of secrets that are out of use.
func (w *world) provisionLegacy(root caller) {
	root.post("sys/mounts/"+legacyMount, fields{"type": "kv"})
	for _, application := range []string{"crm", "erp", "intranet", "shop", "archive"} {
		for _, name := range some(root.dice, root.between(5, 9), secretNames) {
			path := legacyMount + "/" + application + "/" + name
			root.post(path, fields{"value": root.word()})
			if application != "archive" {
				w.legacy.paths = append(w.legacy.paths, path)
			}
		}
	}
	w.legacy.servers = w.drawJob(root.dice, "app-servers", w.vms)
	w.legacy.servers.provision(root, grant(mayRead, legacyMount+"/*"), day)
	w.legacy.buildServer = w.drawJob(root.dice, "jenkins", w.build)
	created := root.post("auth/token/create-orphan", fields{"display_name": "jenkins", "policies": []string{"app-servers"}, "period": "768h"})
	w.legacy.buildToken = root.receive(created)
	for _, t := range w.teams {
		root.write(t.secrets...)
		root.write(some(root.dice, len(t.secrets)/2, t.secrets)...)
		for _, name := range some(root.dice, root.between(6, 10), secretNames) {
			root.write(t.folder.below("old/" + name))
		}
	}
}

func (w *world) startLegacy(a *actor) {
	for range a.between(3, 6) {
		a.fork(w.runLegacyServer)
	}
	server := w.legacy.buildServer
	used := some(a.dice, 6, w.legacy.paths)
	a.fork(func(a *actor) {
		w.cron(a, w.start.Add(a.span(time.Hour, day)), day, a.vm(server).with(w.legacy.buildToken).renew)
	})
	a.fork(func(a *actor) {
		w.officeHours(a, w.sites[0], 2*time.Hour, func(a *actor) {
			a.vm(server).with(w.legacy.buildToken).readPaths(some(a.dice, 2, used)...)
		})
	})
}

func (w *world) runLegacyServer(a *actor) {
	c := a.at(a.host(w.vms), w.legacy.servers.agent)
	used := some(a.dice, a.between(2, 4), w.legacy.paths)
	every := pick(a.dice, 8*time.Hour, 12*time.Hour, day)
	w.cron(a, w.start.Add(a.span(0, every)), every, func() {
		c.asJob(w.legacy.servers).readPaths(used...)
	})
}

// walkPaths is walk for a kv engine of version 1.
func (c caller) walkPaths(folder string, visit func(...string)) {
	for _, key := range c.list(folder) {
		if strings.HasSuffix(key, "/") {
			c.walkPaths(folder+key, visit)
		} else {
			visit(folder + key)
		}
	}
}
