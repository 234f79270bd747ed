package company

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"time"
)

var (
	companyNames = strings.Fields("alderwick brightmoor calvera dunlow everfen farrowby glenmark halvard isolde juniper kestrel lumora")
	teamNames    = strings.Fields("payments search growth logistics accounts media risk catalog support pricing mobile insights claims")
	serviceNames = strings.Fields("api web worker gateway indexer scheduler events sync renderer ledger notifier importer")
	secretNames  = strings.Fields("config db redis kafka oauth smtp s3 signing-key webhook license sentry partner-api")
	jobNames     = strings.Fields("report export etl reconcile cleanup invoice-run feed")
	sharedNames  = strings.Fields("registry npm artifactory datadog pagerduty slack-bot sonar staging-login")
	infraNames   = strings.Fields("aws-root dns-registrar domain-admin firewall idp-admin code-signing bank-sftp kubeconfig github-app")
	firstNames   = strings.Fields("ada bo carmen dev elif femi greta hiro ines jonas kavya luis mei noor olga pavel quinn rosa sami tariq")
	lastNames    = strings.Fields("abara berg costa dahl endo farah gupta horvat ito jansen kaya lund mora novak okoye park rossi silva")
	browsers     = []string{
		"Mozilla/5.0 (Macintosh; Intel Mac OS X 10_15_7) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/141.0.0.0 Safari/537.36",
		"Mozilla/5.0 (Windows NT 10.0; Win64; x64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/141.0.0.0 Safari/537.36 Edg/141.0.0.0",
		"Mozilla/5.0 (X11; Linux x86_64; rv:144.0) Gecko/20100101 Firefox/144.0",
	}
	libraries = []string{goAgent, "python-requests/2.32.3", "curl/8.5.0", "Apache-HttpClient/5.3.1 (Java/21.0.4)", "axios/1.7.7"}
	// In minutes from UTC. None is so far east that a working day begins on UTC's day before.
	zones = []int{-480, -360, -300, -180, 0, 60, 120, 180, 330}
)

// untidySlowdown keeps the log of an untidy company small, although more happens in it.
const untidySlowdown = 4

// goAgent is also what the vault CLI sends.
const goAgent = "Go-http-client/2.0"

func vaultAgent(minor int) string {
	return fmt.Sprintf("Vault Agent Templating/1.%d.2 (+https://www.vaultproject.io/; go1.%d.4)", minor, minor+5)
}

// company is what a seed draws. Changes alter it while it plays.
type company struct {
	name                     string
	start                    time.Time
	kv, prefix               string // the mount, and the folder above the teams'
	adminPolicy              string
	ciClaim                  string // the claim that names a pipeline's entity
	ciAgent, ciMount         string
	agentMinor               int
	sessionTTL               time.Duration
	public                   bool // people may come from home without the VPN
	sparse                   time.Duration
	slowdown                 time.Duration // stretches the intervals of pods and of the broker
	vpn, vms, build, cluster netip.Prefix
	runners                  []netip.Prefix
	network                  Network
	balancers                []string
	natZones                 []natZone
	homeProviders            []accessProvider
	mobileProviders          []accessProvider
	networks                 map[string]string
	taken                    map[string]bool // names and networks
	sites                    []*site
	teams                    []*team
	people                   []*person
	services                 []*service
	jobs                     []*job
	terraform, backup        *job
	broker, monitor          *job
	brokerToken              *token
	shared, infra            []secret
	parts                    map[string]int // how many events each name has been cast in
}

type site struct {
	office netip.Prefix
	zone   time.Duration
}

type team struct {
	name    string
	folder  secret
	secrets []secret // all below folder
	ci      []secret
	batch   []secret // for the broker's workers
}

type person struct {
	email              string
	team               *team
	admin              bool
	site               *site
	zone               time.Duration
	begins, hours      time.Duration
	desk, home, abroad string
	remote             float64 // share of days at home
	tasks              int     // on a usual day
	agent              string
	address            string // today's
	session            *token
	change             *Event // labels the next working day
	left               bool
}

type service struct {
	name                   string
	team                   *team
	folder                 secret
	secrets                []string
	replicas               int
	ttl, poll              time.Duration // poll 0: reads only at start
	agent                  string
	database, transit, pki bool
	wide                   bool // its policy covers the whole team's folder
	scales                 bool
	discovers              bool // its client library looks around before it reads
	pods                   []*pod
}

// job is a program on a VM that logs in by AppRole.
type job struct {
	name, address, agent string
	team                 *team
	secrets              []secret
	every                time.Duration
	roleID, secretID     string
}

func draw(o Options) *company {
	d := newDice(o.Seed, "company")
	c := &company{
		name: pick(d, companyNames...), start: time.Date(2026, time.January, 5+7*d.IntN(44), 0, 0, 0, 0, time.UTC),
		kv: pick(d, "secret", "kv", "apps", "store"), prefix: pick(d, "", "prod/", "teams/"),
		adminPolicy: pick(d, "admin", "vault-ops", "platform", "sre"), ciClaim: pick(d, "sub", "repository"),
		ciAgent: pick(d, libraries[:3]...), agentMinor: d.between(15, 19), sessionTTL: pick(d, 4*time.Hour, 8*time.Hour, 12*time.Hour, day),
		public: d.chance(0.6), sparse: 1, networks: map[string]string{}, taken: map[string]bool{}, parts: map[string]int{},
		ciMount: "jwt", network: o.Network, slowdown: 1,
	}
	if o.Untidy && !o.Tiny {
		c.slowdown = untidySlowdown
	}
	if o.Network.Roaming {
		c.prepareRoaming(o.Seed)
	}
	c.vpn, c.vms, c.build = c.private(d, "vpn", 23), c.private(d, "vms", 22), c.private(d, "build", 24)
	c.cluster, c.runners = c.private(d, "pods", pick(d, 16, 18, 20)), []netip.Prefix{c.build}
	if c.public && d.chance(0.7) {
		c.runners = c.hostedRunners(d)
	}
	for i, zone := range some(d, d.between(1, 3), zones) {
		c.sites = append(c.sites, &site{c.private(d, fmt.Sprint("office", i+1), 23), time.Duration(zone) * time.Minute})
	}
	for _, name := range some(d, d.between(4, 7), sharedNames) {
		c.shared = append(c.shared, secret{c.kv, "shared/" + name})
	}
	for _, name := range some(d, d.between(6, 10), infraNames) {
		c.infra = append(c.infra, secret{c.kv, "infra/" + name})
	}
	teams, people, services := d.between(4, 7), 6, 4
	if o.Tiny {
		teams, people, services, c.sparse = 3, 4, 2, 12
	}
	for _, name := range some(d, teams, teamNames) {
		t := &team{name: name, folder: secret{c.kv, c.prefix + name + "/"}}
		c.teams = append(c.teams, t)
		t.ci = t.add("ci/", some(d, d.between(2, 4), []string{"deploy-key", "cloud", "registry", "signing", "test-db"}))
		t.batch = t.add("batch/", some(d, 2, secretNames))
		t.add("vendors/", some(d, d.between(2, 5), sharedNames))
		for range d.between(2, services) {
			c.drawService(d, t)
		}
		for range d.between(3, people) {
			c.drawPerson(d, t)
		}
		j := c.drawJob(d, name+"-"+pick(d, jobNames...), c.vms)
		j.team, j.secrets = t, t.add(j.name+"/", some(d, d.between(1, 3), secretNames))
		j.every = pick(d, time.Hour, 3*time.Hour, 6*time.Hour, day)
		c.jobs = append(c.jobs, j)
	}
	// Every company uses every engine.
	c.services[0].database, c.services[1].transit, c.services[2].pki, c.services[3].wide = true, true, true, true
	for range d.between(3, 5) {
		c.drawPerson(d, pick(d, c.teams...)).admin = true
	}
	c.terraform = c.drawJob(d, pick(d, "terraform", "atlantis", "iac"), c.build)
	c.backup = c.drawJob(d, pick(d, "backup", "kv-export", "dr-copy"), c.vms)
	c.broker = c.drawJob(d, pick(d, "broker", "nomad-server", "orchestrator"), c.vms)
	c.monitor = c.drawJob(d, pick(d, "monitor", "canary", "healthcheck"), c.vms)
	c.terraform.agent = goAgent
	c.drawMiddleboxes(o.Seed)
	return c
}

// fresh draws until a name is new.
func (c *company) fresh(draw func() string) string {
	for {
		if name := draw(); !c.taken[name] {
			c.taken[name] = true
			return name
		}
	}
}

func (c *company) private(d dice, name string, bits int) netip.Prefix {
	network := netip.MustParsePrefix(c.fresh(func() string { return fmt.Sprintf("10.%d.0.0", d.IntN(256)) }) + fmt.Sprint("/", bits))
	c.networks[name] = network.String()
	return network
}

// internet is a new network of 198.18.0.0/15, or of 240.0.0.0/4 where people roam. Homes, runners and attackers draw
// from it alike.
func (c *company) internet(d dice) netip.Prefix {
	if c.network.Roaming {
		return netip.MustParsePrefix(d.host(d.accessProvider().v4) + "/24").Masked()
	}
	return netip.MustParsePrefix(c.fresh(func() string { return fmt.Sprintf("198.%d.%d.0/24", d.between(18, 19), d.IntN(256)) }))
}

func (c *company) hostedRunners(d dice) (networks []netip.Prefix) {
	for range d.between(4, 12) {
		networks = append(networks, c.internet(d))
	}
	return networks
}

func (t *team) add(folder string, names []string) (added []secret) {
	for _, name := range names {
		added = append(added, t.folder.below(folder+name))
	}
	t.secrets = slices.Concat(t.secrets, added)
	return added
}

func (c *company) drawService(d dice, t *team) *service {
	s := &service{
		name: c.fresh(func() string { return t.name + "-" + pick(d, serviceNames...) }), team: t,
		secrets: some(d, d.between(2, 5), secretNames), replicas: d.between(1, 3), agent: vaultAgent(c.agentMinor),
		ttl: pick(d, 2*time.Hour, 4*time.Hour, 8*time.Hour, day), poll: pick(d, 0, 2*time.Hour, 4*time.Hour, 6*time.Hour) * c.sparse,
		database: d.chance(0.35), transit: d.chance(0.1), pki: d.chance(0.2), wide: d.chance(0.2), scales: d.chance(0.25),
	}
	if d.chance(0.3) {
		s.agent = pick(d, libraries...)
	}
	s.poll *= c.slowdown
	s.ttl = min(s.ttl*c.slowdown, day)
	if c.sparse > 1 {
		s.replicas, s.ttl, s.scales = 1, day, false
	}
	s.folder = t.folder.below(s.name + "/")
	t.add(s.name+"/", s.secrets)
	c.services = append(c.services, s)
	return s
}

func (s *service) own() (secrets []secret) {
	for _, name := range s.secrets {
		secrets = append(secrets, s.folder.below(name))
	}
	return secrets
}

func (c *company) drawPerson(d dice, t *team) *person {
	at := pick(d, c.sites...)
	p := &person{
		email: c.fresh(func() string { return pick(d, firstNames...) + "." + pick(d, lastNames...) }) + "@" + c.name + ".example",
		team:  t, site: at, zone: at.zone, begins: d.span(7*time.Hour, 10*time.Hour+30*time.Minute), hours: d.span(7*time.Hour, 9*time.Hour),
		desk: d.host(at.office), home: d.host(c.internet(d)), remote: pick(d, 0.05, 0.4, 0.4, 0.6, 1), tasks: pick(d, 1, 1, 2, 3, 4, 7),
		agent: pick(d, goAgent, pick(d, browsers...)),
	}
	p.address = p.desk
	c.people = append(c.people, p)
	return p
}

func (c *company) drawJob(d dice, name string, network netip.Prefix) *job {
	return &job{name: name, address: d.host(network), agent: pick(d, libraries...)}
}

// local is a time of day in a zone, on day n of the calendar.
func (c *company) local(n int, zone, timeOfDay time.Duration) time.Time {
	return c.start.Add(time.Duration(n)*day + timeOfDay - zone)
}

func (d dice) word() string { return fmt.Sprintf("%08x", d.Uint32()) }

func (t *team) below(folder string) []secret {
	return where(t.secrets, func(s secret) bool { return strings.HasPrefix(s.path, t.folder.path+folder) })
}
