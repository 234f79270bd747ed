package catalog

const showCertificates = "openssl s_client -connect {host} -servername {name} -showcerts </dev/null"

// Faults of a server that the daemon connects to: a Vault node or the Wazuh API.
var (
	AddressUnknown = servers.fault(Fault{
		Code: "address-unknown", Severity: Error,
		What: "a server's name does not resolve",
		Why:  "the daemon cannot reach it",
		Do:   "correct the address in the configuration, or the name server",
		Run:  "getent hosts {name}",
	})
	AddressRefused = servers.fault(Fault{
		Code: "address-refused", Severity: Error,
		What: "a server's address refuses connections",
		Why:  "the daemon cannot reach it",
		Do:   "start the server, or correct the address in the configuration; this command tries the address",
		Run:  "timeout 10 " + showCertificates,
	})
	AddressSilent = servers.fault(Fault{
		Code: "address-silent", Severity: Error,
		What: "a server does not answer in time",
		Why:  "the daemon cannot reach it",
		Do:   "look for a firewall in between, or a server that hangs; this command tries the address",
		Run:  "timeout 10 " + showCertificates,
	})
	TLSMissing = servers.fault(Fault{
		Code: "tls-missing", Severity: Error,
		What: "a server does not speak TLS",
		Why:  "the daemon never sends secrets unencrypted, so it does not connect",
		Do:   "switch TLS on there, or correct the port in the configuration; this command shows what the server says",
		Run:  showCertificates,
	})
	TLSRefused = servers.fault(Fault{
		Code: "tls-refused", Severity: Error,
		What: "a server refuses the daemon's TLS connection",
		Why:  "the daemon cannot talk to this server",
		Do: "allow TLS 1.2 or later there, and do not demand a client certificate: the daemon has none; this command shows what " +
			"the server says",
		Run: showCertificates,
	})
	TLSUntrusted = servers.fault(Fault{
		Code: "tls-untrusted", Severity: Error,
		What: "a server's certificate is not signed by the CA in ca_file",
		Why:  "the server may be an impostor, so the daemon does not connect",
		Do:   "compare the certificate with the one on the server itself; if it is right, put the certificate of its authority into ca_file",
		Run:  showCertificates,
	})
	TLSName = servers.fault(Fault{
		Code: "tls-name", Severity: Error,
		What: "the certificate of a server is for another name",
		Why:  "the server may be an impostor, so the daemon does not connect",
		Do: "use an address that the certificate names, or write the certificate's name into server_name; this command shows the " +
			"certificate",
		Run: showCertificates,
	})
	TLSExpired = servers.fault(Fault{
		Code: "tls-expired", Severity: Error,
		What: "the certificate of a server is not valid at this time",
		Why:  "the daemon does not talk to this server",
		Do:   "renew the certificate on the server; if it is valid, this machine's clock is wrong",
		Run:  "date; " + showCertificates + " | openssl x509 -noout -dates",
	})
	TLSExpiring = servers.fault(Fault{
		Code: "tls-expiring", Severity: Warning,
		What: "a server's certificate expires soon",
		Why:  "after that, the daemon no longer connects to this server",
		Do:   "renew the certificate on the server",
		Run:  showCertificates + " | openssl x509 -noout -dates",
	})
	APIClock = servers.fault(Fault{
		Code: "wazuh-api-clock", Severity: Warning,
		What: "the clocks of the Wazuh API and of this machine differ by more than a minute",
		Why:  "agents may reject the daemon's commands, which expire after a minute",
		Do:   "synchronise both clocks",
		Run:  setClock,
	})
)
