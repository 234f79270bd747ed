// Code generated from ossec-snippets by make docs. DO NOT EDIT.

package detection

var table = []row{
	{
		id: 100600, level: 0, parents: []int(nil),
		groups:      []string{"vault"},
		description: "Vault operational events.",
		when: []condition{
			{"$decoder", `(?i)^vault$`},
		},
	},
	{
		id: 100606, level: 3, parents: []int{100600},
		groups:      []string{"vault", "service_availability"},
		description: "[Vault operational] Info: Vault has been unsealed.",
		when: []condition{
			{"vault_message", `^vault is unsealed\s*\n?$`},
		},
	},
	{
		id: 100601, level: 3, parents: []int{100600},
		groups:      []string{"vault"},
		description: "[Vault operational] Debug log.",
		when: []condition{
			{"vault_level", `(?i)^TRACE$|^DEBUG$`},
		},
	},
	{
		id: 100602, level: 3, parents: []int{100600},
		groups:      []string{"vault"},
		description: "[Vault operational] Informational log from $(vault_component).",
		when: []condition{
			{"vault_level", `(?i)^INFO$`},
		},
	},
	{
		id: 100603, level: 5, parents: []int{100600},
		groups:      []string{"vault"},
		description: "[Vault operational] Warning: $(vault_message)",
		when: []condition{
			{"vault_level", `(?i)^WARN$|^WARNING$`},
		},
	},
	{
		id: 100604, level: 7, parents: []int{100600},
		groups:      []string{"vault"},
		description: "[Vault operational] Error: $(vault_message)",
		when: []condition{
			{"vault_level", `(?i)^ERROR$`},
		},
	},
	{
		id: 100605, level: 12, parents: []int{100600},
		groups: []string{"vault", "service_availability"}, techniques: []string{"T1489"},
		description: "[Vault operational] Critical: Vault has been sealed.",
		when: []condition{
			{"vault_message", `^(?:marked as|vault is) sealed\s*\n?$`},
		},
	},
	{
		id: 100607, level: 10, parents: []int{100600},
		groups:      []string{"vault", "service_availability"},
		description: "[Vault operational] Critical: Audit failure - $(vault_message)",
		when: []condition{
			{"vault_message", `^(?:audit: )?(?:(?:enable|disable) audit mount failed|failed to audit re(?:quest|sponse)|failed to create audit entry|log re(?:quest|sponse) underlying pipeline error|backend failed to (?:log|include)|panic during logging)`},
		},
	},
	{
		id: 100610, level: 0, parents: []int(nil),
		groups:      []string{"vault"},
		description: "Vault audit events.",
		when:        []condition{},
	},
	{
		id: 100619, level: 0, parents: []int{100610},
		groups:      []string{"vault"},
		description: "Vault audit record that was read to its end.",
		when: []condition{
			{"type", `\S`},
			{"request.path", `\S`},
		},
	},
	{
		id: 100608, level: 0, parents: []int{100610},
		groups:      []string{"vault"},
		description: "Vault audit record of another type.",
		when: []condition{
			{"type", `^(?!(?:request|response)\n?$).*\n?$`},
		},
	},
	{
		id: 100611, level: 3, parents: []int{100619},
		groups:      []string{"vault"},
		description: "[Vault audit] $(request.operation) request performed by $(auth.display_name) on $(request.path).",
		when: []condition{
			{"type", `(?i)^request$`},
		},
	},
	{
		id: 100612, level: 3, parents: []int{100619},
		groups:      []string{"vault"},
		description: "[Vault audit] Successful response on path ($(request.path)) by $(auth.display_name).",
		when: []condition{
			{"type", `(?i)^response$`},
		},
	},
	{
		id: 100613, level: 7, parents: []int{100619},
		groups:      []string{"vault"},
		description: "[Vault audit] Request on path ($(request.path)) by $(auth.display_name) failed.",
		when: []condition{
			{"type", `(?i)^response$`},
			{"error", `\S`},
		},
	},
	{
		id: 100624, level: 7, parents: []int{100619},
		groups:      []string{"vault"},
		description: "[Vault audit] Request on path ($(request.path)) by $(auth.display_name) failed, the reason is hashed.",
		when: []condition{
			{"type", `(?i)^response$`},
			{"response.data.error", `\S`},
		},
	},
	{
		id: 100625, level: 7, parents: []int{100619},
		groups:      []string{"vault"},
		description: "[Vault audit] Request on path ($(request.path)) by $(auth.display_name) failed, the reasons are hashed.",
		when: []condition{
			{"type", `(?i)^response$`},
			{"response.data.errors", `\S`},
		},
	},
	{
		id: 100626, level: 3, parents: []int{100624, 100625},
		groups:      []string{"vault"},
		description: "[Vault audit] Response on path ($(request.path)) to $(auth.display_name) with a key named error.",
		when: []condition{
			{"request.mount_type", `(?i)^kv$`},
			{"request.operation", `(?i)^read$`},
		},
	},
	{
		id: 100609, level: 3, parents: []int{100608, 100619},
		groups:      []string{"vault"},
		description: "[Vault audit] Record of type $(type) on path ($(request.path)).",
		when:        []condition{},
	},
	{
		id: 100614, level: 9, parents: []int{100611},
		groups: []string{"vault", "pci_dss_10.2.2"}, techniques: []string{"T1078"},
		description: "[Vault audit] Root token used for $(request.operation) on $(request.path).",
		when: []condition{
			{"auth.policies", `"root\\?"`},
		},
	},
	{
		id: 100615, level: 12, parents: []int{100612},
		groups: []string{"vault"}, techniques: []string{"T1070"},
		description: "[Vault audit] Critical: $(request.path) deleted by $(auth.display_name). Potential footprint cleaning.",
		when: []condition{
			{"request.operation", `(?i)^delete$`},
		},
	},
	{
		id: 100616, level: 7, parents: []int{100612},
		groups:      []string{"vault"},
		description: "[Vault audit] $(request.path) updated by $(auth.display_name).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
		},
	},
	{
		id: 100627, level: 3, parents: []int{100616},
		groups:      []string{"vault"},
		description: "[Vault audit] $(request.path) answered for $(auth.display_name).",
		when: []condition{
			{"request.path", `^auth/(?:token/(?!roles/)|(?:(?!/(?:roles?|users|groups|map|certs|config)/).)+/(?:login(?:/|\n?$)|oidc/(?:auth_url|callback|poll)|tidy(?:/|\n?$))|.+/role/[^/]+/(?:tag\n?$|secret-id(?:-accessor)?(?:/|\n?$)))`},
		},
	},
	{
		id: 100628, level: 3, parents: []int{100616},
		groups:      []string{"vault"},
		description: "[Vault audit] $(request.path) answered for $(auth.display_name).",
		when: []condition{
			{"request.path", `^(?:sys/(?:wrapping/|capabilities|audit-hash/|tools/|leases/(?:lookup|renew|count|tidy|revoke(?:\n?$|/))|renew|revoke(?:\n?$|/)|internal/(?!counters/config\n?$)|mfa/validate|generate-|seal|unseal)|identity/(?:lookup/|oidc/(?:introspect|provider/[^/]+/(?:token|authorize|userinfo))|mfa/method/[^/]+/generate))`},
		},
	},
	{
		id: 100629, level: 3, parents: []int{100616},
		groups:      []string{"vault"},
		description: "[Vault audit] $(request.path) answered for $(auth.display_name).",
		when: []condition{
			{"request.mount_type", `^(?:transit|transform|pki|ssh|totp|aws|azure|gcp|gcpkms|alicloud|kubernetes|ldap|openldap|ad|database|consul|nomad|rabbitmq|(?:ns_)?cubbyhole)\n?$`},
			{"request.path", `^(?!.+/(?:roles?|static-roles?|keys|config)/).+/(?:encrypt|decrypt|rewrap|sign|sign-verbatim|verify|hmac|cmac|hash|random|datakey|encode|decode|validate|tokenized|issue|issuer/[^/]+/(?:sign|issue)|revoke|tidy|acme|lookup|code|creds|static-cred|static-creds|sts|token|key|library/[^/]+/(?:check-out|check-in)|rotate-role)(?:/|\n?$)|^cubbyhole/`},
		},
	},
	{
		id: 100617, level: 10, parents: []int{100611},
		groups: []string{"vault"}, techniques: []string{"T1555"},
		description: "[Vault audit] Potential data exfiltration: 10 requests by one token of $(auth.display_name) within 1 minute, the last a read of $(request.path).",
		when: []condition{
			{"request.operation", `(?i)^read$`},
		},
		counts: &frequency{rule: 100611, times: 10, seconds: 60, same: "auth.accessor", different: ""},
	},
	{
		id: 100618, level: 10, parents: []int{100611},
		groups: []string{"vault"}, techniques: []string{"T1485"},
		description: "[Vault audit] Potential data destruction: 10 requests by one token of $(auth.display_name) within 1 minute, the last a delete of $(request.path).",
		when: []condition{
			{"request.operation", `(?i)^delete$`},
		},
		counts: &frequency{rule: 100611, times: 10, seconds: 60, same: "auth.accessor", different: ""},
	},
	{
		id: 100636, level: 0, parents: []int(nil),
		groups:      []string{"vault"},
		description: "What looks like a report of vault-seal.",
		when: []condition{
			{"$decoder", `(?i)^vault-seal$`},
		},
	},
	{
		id: 100620, level: 0, parents: []int{100636},
		groups:      []string{"vault"},
		description: "Vault Active Response logs.",
		when: []condition{
			{"$decoder", `(?i)^vault-seal$`},
			{"$location", `^\([^)]*\) [^>]*->/var/ossec/logs/active-responses[.]log\n?$`},
		},
	},
	{
		id: 100621, level: 12, parents: []int{100620},
		groups:      []string{"vault", "service_availability", "active_response"},
		description: "vault-seal reports that it sealed Vault. Immediate investigation required. $(vault_seal_message)",
		when: []condition{
			{"vault_seal_level", `(?i)^SUCCESS$`},
		},
	},
	{
		id: 100622, level: 14, parents: []int{100620},
		groups:      []string{"vault", "service_availability", "active_response"},
		description: "Active response failed to seal Vault. Manual intervention required. $(vault_seal_message)",
		when: []condition{
			{"vault_seal_level", `(?i)^ERROR$`},
		},
	},
	{
		id: 100623, level: 3, parents: []int{100620},
		groups:      []string{"vault", "service_availability", "active_response"},
		description: "Vault Active Response: $(vault_seal_message)",
		when: []condition{
			{"vault_seal_level", `(?i)^INFO$`},
		},
	},
	{
		id: 100690, level: 12, parents: []int{100620},
		groups:      []string{"vault", "active_response"},
		description: "vault-seal refused an order to seal Vault. $(vault_seal_message)",
		when: []condition{
			{"vault_seal_level", `(?i)^REFUSED$`},
		},
	},
	{
		id: 100691, level: 8, parents: []int{100620},
		groups:      []string{"vault", "active_response"},
		description: "vault-seal obeyed an order without a good signature. $(vault_seal_message)",
		when: []condition{
			{"vault_seal_level", `(?i)^UNSIGNED$`},
		},
	},
	{
		id: 100665, level: 12, parents: []int{100620},
		groups:      []string{"vault", "service_availability", "active_response"},
		description: "vault-seal reports that Vault is stopped. Immediate investigation required. $(vault_seal_message)",
		when: []condition{
			{"vault_seal_level", `(?i)^STOPPED$`},
		},
	},
	{
		id: 100661, level: 3, parents: []int{100620},
		groups:      []string{"vault", "active_response"},
		description: "Drill: vault-seal is able to seal Vault. $(vault_seal_message)",
		when: []condition{
			{"vault_seal_level", `(?i)^DRILL$`},
		},
	},
	{
		id: 100662, level: 12, parents: []int{100620},
		groups:      []string{"vault", "active_response"},
		description: "vault-seal is not able to seal Vault. $(vault_seal_message)",
		when: []condition{
			{"vault_seal_level", `(?i)^UNREADY$`},
		},
	},
	{
		id: 100663, level: 10, parents: []int{100620},
		groups:      []string{"vault", "active_response"},
		description: "The token of vault-seal will expire. $(vault_seal_message)",
		when: []condition{
			{"vault_seal_level", `(?i)^EXPIRING$`},
		},
	},
	{
		id: 100664, level: 3, parents: []int{100620},
		groups:      []string{"vault", "active_response"},
		description: "The token of vault-seal is renewed. $(vault_seal_message)",
		when: []condition{
			{"vault_seal_level", `(?i)^RENEWED$`},
		},
	},
	{
		id: 100700, level: 14, parents: []int{100611, 100617, 100618},
		groups: []string{"vault", "vault_detections", "vault_a1"}, techniques: []string{"T1562.008"},
		description: "[Vault A1] Removal of an audit device allowed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^delete\n?$`},
			{"request.path", `^sys/audit/.`},
			{"auth.policy_results.allowed", `^true\n?$`},
		},
	},
	{
		id: 100701, level: 14, parents: []int{100600},
		groups: []string{"vault", "vault_detections", "vault_a1"}, techniques: []string{"T1562.008"},
		description: "[Vault A1] Audit device was removed: $(vault_message)",
		when: []condition{
			{"vault_message", `^disabled audit backend\b`},
		},
	},
	{
		id: 100702, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_a2"}, techniques: []string{"T1562.008"},
		description: "[Vault A2] Audit device added: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/audit/.`},
		},
	},
	{
		id: 100703, level: 12, parents: []int{100600},
		groups: []string{"vault", "vault_detections", "vault_a2"}, techniques: []string{"T1562.008"},
		description: "[Vault A2] Audit device was added: $(vault_message)",
		when: []condition{
			{"vault_message", `^enabled audit backend\b`},
		},
	},
	{
		id: 100704, level: 13, parents: []int{100607},
		groups: []string{"vault", "vault_detections", "vault_a3"}, techniques: []string{"T1059"},
		description: "[Vault A3] Vault blocked an audit device that could write an executable (CVE-2025-6000): $(vault_message)",
		when: []condition{
			{"vault_message", `^enable audit mount failed\b`},
			{"", `prefixing is not enabled|not be executable|in the plugin directory`},
		},
	},
	{
		id: 100705, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_a4"}, techniques: []string{"T1562.006", "T1552"},
		description: "[Vault A4] Hashing disabled for keys of $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/(?:mounts|auth)/.`},
			{"", `"audit_non_hmac_(?:request|response)_keys":(?:"\w|\[[^\]]*\w)`},
		},
	},
	{
		id: 100706, level: 12, parents: []int{100600},
		groups: []string{"vault", "vault_detections", "vault_a4"}, techniques: []string{"T1562.006"},
		description: "[Vault A4] Hashing changed for a mount: $(vault_message)",
		when: []condition{
			{"vault_message", `^mount tuning of audit_non_hmac_`},
		},
	},
	{
		id: 100707, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_a4"}, techniques: []string{"T1562.006", "T1552"},
		description: "[Vault A4] Header is logged in plaintext: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/config/auditing/request-headers/.`},
		},
	},
	{
		id: 100708, level: 3, parents: []int{100707},
		groups:      []string{"vault", "vault_detections", "vault_a4"},
		description: "[Vault A4] Header is logged hashed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.data.hmac", `^true\n?$`},
		},
	},
	{
		id: 100709, level: 8, parents: []int{100707},
		groups: []string{"vault", "vault_detections", "vault_a4"}, techniques: []string{"T1562.006"},
		description: "[Vault A4] Header is now logged, possibly in plaintext: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.data.hmac", `^hmac-sha256:`},
		},
	},
	{
		id: 100710, level: 10, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_a6"}, techniques: []string{"T1562.006"},
		description: "[Vault A6] Level of the server log changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/loggers(?:/|\n?$)`},
		},
	},
	{
		id: 100711, level: 10, parents: []int{100610},
		groups: []string{"vault", "vault_detections", "vault_a8"}, techniques: []string{"T1562.006"},
		description: "[Vault A8] Wazuh could not read the whole audit record: it was cut on its way, is damaged, or has too many fields. It could read: $(request.operation) $(request.path) $(auth.display_name).",
		when:        []condition{},
	},
	{
		id: 100712, level: 14, parents: []int{100711},
		groups: []string{"vault", "vault_detections", "vault_a8"}, techniques: []string{"T1562.006"},
		description: "[Vault A8] System change with a truncated audit record: $(request.operation) $(request.path), by $(auth.display_name).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/`},
		},
	},
	{
		id: 100729, level: 12, parents: []int{100711},
		groups: []string{"vault", "vault_detections", "vault_a8"}, techniques: []string{"T1562.006"},
		description: "[Vault A8] Access control change with a truncated audit record: $(request.operation) $(request.path), by $(auth.display_name).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^(?:identity/(?!lookup/|oidc/(?:introspect|provider/))|auth/(?:token/(?:create|roles/)|.+/(?:roles?|users|groups|map|certs|config)(?:/|\n?$)))`},
		},
	},
	{
		id: 100713, level: 3, parents: []int{100711},
		groups:      []string{"vault", "vault_detections", "vault_a8"},
		description: "[Vault A8] Response with more fields than Wazuh reads: $(request.operation) $(request.path), to $(auth.display_name).",
		when: []condition{
			{"request.operation", `^(?:read|list|scan|recover|help)\n?$`},
			{"request.path", `\S`},
			{"", `"type":"response"(?>(?:,\s*"(?>[^"]*)":\s*(?:"(?>(?:[^"\\]|\\.)*)"|(?>[\w.+-]+)|\{(?>(?:(?>[^{}]+)|\{(?>(?:(?>[^{}]+)|\{(?>(?:(?>[^{}]+)|\{(?>[^{}]*)\})*)\})*)\})*)\}|\[(?>[^][]*)]))*)\}[^{]*(?:\s\{(?>[^{}]*)\}\s*)?\n?$|,"response":\{(?!.*[^:,\[]\{").*[^}\s]\s*\n?$`},
		},
	},
	{
		id: 100714, level: 12, parents: []int{100607},
		groups: []string{"vault", "vault_detections", "vault_a9"}, techniques: []string{"T1499"},
		description: "[Vault A9] Vault cannot write its audit log: $(vault_message)",
		when: []condition{
			{"vault_message", `^(?:audit: )?(?:failed to audit re|failed to create audit entry|log re\w+ underlying pipeline error|backend failed to (?:log|include)|panic during logging)`},
		},
	},
	{
		id: 100715, level: 12, parents: []int{100600},
		groups: []string{"vault", "vault_detections", "vault_a9"}, techniques: []string{"T1499"},
		description: "[Vault A9] Vault cannot write its audit log: $(vault_message)",
		when: []condition{
			{"vault_message", `^\|?\s*event not processed by enough 'sink' nodes`},
		},
	},
	{
		id: 100716, level: 7, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_a11"}, techniques: []string{"T1562.001"},
		description: "[Vault A11] Rate limits disabled for some paths: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/quotas/config\n?$`},
			{"", `"(?:absolute_)?rate_limit_exempt_paths":(?:"\w|\[[^\]]*\w)`},
		},
	},
	{
		id: 100717, level: 7, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_a11"}, techniques: []string{"T1562.001"},
		description: "[Vault A11] Quota removed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^delete\n?$`},
			{"request.path", `^sys/quotas/[^/]+/.`},
		},
	},
	{
		id: 100718, level: 7, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_a11"}, techniques: []string{"T1562.001"},
		description: "[Vault A11] User lockout changed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/(?:auth|mounts)/.+/tune\n?$`},
			{"", `"user_lockout_config":`},
		},
	},
	{
		id: 100719, level: 7, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_a11"}, techniques: []string{"T1562.001"},
		description: "[Vault A11] Locked user unlocked: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/locked-users/.+/unlock/.`},
		},
	},
	{
		id: 100730, level: 12, parents: []int{100611},
		groups: []string{"vault", "vault_detections", "vault_b1"}, techniques: []string{"T1078.001"},
		description: "[Vault B1] Root token used: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"auth.policies", `"root\\?"`},
			{"request.path", `^(?!auth/token/(?:lookup|renew|revoke)-self\n?$)`},
		},
	},
	{
		id: 100731, level: 14, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_b2"}, techniques: []string{"T1098.001"},
		description: "[Vault B2] Root token created: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.path", `^(?:auth/token/create(?:/|-orphan\n?$|\n?$)|sys/wrapping/unwrap\n?$)`},
			{"response.auth.policies", `"root"`},
		},
	},
	{
		id: 100732, level: 9, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_b2"}, techniques: []string{"T1098.001"},
		description: "[Vault B2] A root token created a wrapped token with unknown policies: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.path", `^auth/token/create(?:/|-orphan\n?$|\n?$)`},
			{"auth.policies", `"root\\?"`},
			{"response.wrap_info.wrapped_accessor", `\S`},
		},
	},
	{
		id: 100733, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_b3"}, techniques: []string{"T1098"},
		description: "[Vault B3] Generation of a root token started: $(request.path), from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/(?:(?:namespaces/.+/)?generate-root(?:-token)?|generate-recovery-token|replication/dr/secondary/generate-operation-token)/attempt\n?$`},
		},
	},
	{
		id: 100734, level: 7, parents: []int{100612, 100615, 100616},
		groups:      []string{"vault", "vault_detections", "vault_b3"},
		description: "[Vault B3] Generation of a root token cancelled: $(request.path), from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^delete\n?$`},
			{"request.path", `^sys/(?:(?:namespaces/.+/)?generate-root(?:-token)?|generate-recovery-token|replication/dr/secondary/generate-operation-token)/attempt\n?$`},
		},
	},
	{
		id: 100735, level: 13, parents: []int{100612, 100615, 100616, 100613, 100624, 100625},
		groups: []string{"vault", "vault_detections", "vault_b3"}, techniques: []string{"T1098"},
		description: "[Vault B3] Unseal key submitted to generate a root token: $(request.path), from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/(?:(?:namespaces/.+/)?generate-root(?:-token)?|generate-recovery-token|replication/dr/secondary/generate-operation-token)/update\n?$`},
		},
	},
	{
		id: 100736, level: 15, parents: []int{100735},
		groups: []string{"vault", "vault_detections", "vault_b3"}, techniques: []string{"T1098"},
		description: "[Vault B3] Root token generated: $(request.path), from $(request.remote_address).",
		when: []condition{
			{"response.data.complete", `^true\n?$`},
		},
	},
	{
		id: 100963, level: 15, parents: []int{100730, 100614},
		groups: []string{"vault", "vault_detections", "vault_b3", "vault_b1"}, techniques: []string{"T1098"},
		description: "[Vault B3] Root token probably generated: one is used after another client submitted unseal keys: $(request.operation) $(request.path), from $(request.remote_address).",
		when: []condition{
			{"auth.display_name", `^root\n?$`},
			{"request.path", `^(?!sys/(?:seal\n?$|step-down\n?$|generate-|decode-token\n?$))`},
		},
		counts: &frequency{rule: 100735, times: 3, seconds: 600, same: "", different: "auth.accessor"},
	},
	{
		id: 100737, level: 12, parents: []int{100600},
		groups: []string{"vault", "vault_detections", "vault_b3"}, techniques: []string{"T1098"},
		description: "[Vault B3] Generation of a root token was started: $(vault_message)",
		when: []condition{
			{"vault_message", `^root generation initialized\b`},
		},
	},
	{
		id: 100738, level: 15, parents: []int{100600},
		groups: []string{"vault", "vault_detections", "vault_b3"}, techniques: []string{"T1098"},
		description: "[Vault B3] Root token was generated: $(vault_message)",
		when: []condition{
			{"vault_message", `^root generation finished\b`},
		},
	},
	{
		id: 100739, level: 13, parents: []int{100600},
		groups: []string{"vault", "vault_detections", "vault_b4"}, techniques: []string{"T1531"},
		description: "[Vault B4] Rekey of the unseal keys started: $(vault_message)",
		when: []condition{
			{"vault_message", `^(?:rekey|rotation) initialized\b`},
		},
	},
	{
		id: 100740, level: 15, parents: []int{100739},
		groups: []string{"vault", "vault_detections", "vault_b4"}, techniques: []string{"T1531"},
		description: "[Vault B4] Rekey started with a threshold of one key: $(vault_message)",
		when: []condition{
			{"", `threshold(?:=|":)1\b`},
		},
	},
	{
		id: 100741, level: 15, parents: []int{100600},
		groups: []string{"vault", "vault_detections", "vault_b4"}, techniques: []string{"T1531"},
		description: "[Vault B4] Unseal keys were replaced: $(vault_message)",
		when: []condition{
			{"vault_message", `^(?:security barrier rekeyed|root key rotated)\b`},
		},
	},
	{
		id: 100742, level: 13, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_b4"}, techniques: []string{"T1531"},
		description: "[Vault B4] Rekey of the unseal keys started: $(request.path), from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/(?:namespaces/.+/)?(?:rekey(?:-recovery-key)?/(?:init|update|verify)|rotate/(?:root|recovery)(?:/(?:init|update|verify))?)\n?$`},
		},
	},
	{
		id: 100960, level: 7, parents: []int{100611, 100617, 100618},
		groups: []string{"vault", "vault_detections", "vault_b3"}, techniques: []string{"T1098"},
		description: "[Vault B3] Root token generation requested: $(request.path), from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/(?:(?:namespaces/.+/)?generate-root(?:-token)?|generate-recovery-token|replication/dr/secondary/generate-operation-token)/(?:attempt|update)\n?$`},
		},
	},
	{
		id: 100961, level: 7, parents: []int{100611, 100617, 100618},
		groups: []string{"vault", "vault_detections", "vault_b4"}, techniques: []string{"T1531"},
		description: "[Vault B4] Rekey requested: $(request.path), from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/(?:namespaces/.+/)?(?:rekey(?:-recovery-key)?/(?:init|update|verify)|rotate/(?:root|recovery)(?:/(?:init|update|verify))?)\n?$`},
		},
	},
	{
		id: 100962, level: 7, parents: []int{100612, 100615, 100616},
		groups:      []string{"vault", "vault_detections", "vault_b4"},
		description: "[Vault B4] Rekey cancelled: $(request.path), from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^delete\n?$`},
			{"request.path", `^sys/(?:rekey(?:-recovery-key)?|rotate/(?:root|recovery))/(?:init|verify)\n?$`},
		},
	},
	{
		id: 100743, level: 14, parents: []int{100612, 100615, 100616, 100713},
		groups: []string{"vault", "vault_detections", "vault_b5"}, techniques: []string{"T1552.004"},
		description: "[Vault B5] Backup of unseal keys: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:read|delete)\n?$`},
			{"request.path", `^sys/(?:namespaces/.+/)?(?:rekey/(?:recovery-key-)?|rotate/(?:root|recovery)/)backup\n?$`},
		},
	},
	{
		id: 100756, level: 14, parents: []int{100613, 100624, 100625},
		groups: []string{"vault", "vault_detections", "vault_b5"}, techniques: []string{"T1552.004"},
		description: "[Vault B5] Backup of unseal keys requested, but none exists: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:read|delete)\n?$`},
			{"request.path", `^sys/(?:namespaces/.+/)?(?:rekey/(?:recovery-key-)?|rotate/(?:root|recovery)/)backup\n?$`},
			{"auth.policy_results.allowed", `^true\n?$`},
		},
	},
	{
		id: 100744, level: 10, parents: []int{100611, 100617, 100618},
		groups: []string{"vault", "vault_detections", "vault_b6"}, techniques: []string{"T1489"},
		description: "[Vault B6] Seal requested: $(request.path), by $(auth.display_name) from $(request.remote_address). Vault may have denied it.",
		when: []condition{
			{"request.operation", `^update\n?$`},
			{"request.path", `^sys/(?:namespaces/.+/)?seal\n?$`},
		},
	},
	{
		id: 100757, level: 12, parents: []int{100730},
		groups: []string{"vault", "vault_detections", "vault_b6", "vault_b1"}, techniques: []string{"T1489", "T1078.001"},
		description: "[Vault B6] Seal requested with a root token: $(request.path), by $(auth.display_name) from $(request.remote_address). Vault may have denied it.",
		when: []condition{
			{"request.operation", `^update\n?$`},
			{"request.path", `^sys/(?:namespaces/.+/)?seal\n?$`},
		},
	},
	{
		id: 100745, level: 7, parents: []int{100611, 100617, 100618},
		groups: []string{"vault", "vault_detections", "vault_b8"}, techniques: []string{"T1499"},
		description: "[Vault B8] Step-down of the active node requested, by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^update\n?$`},
			{"request.path", `^sys/step-down\n?$`},
		},
	},
	{
		id: 100758, level: 12, parents: []int{100730},
		groups: []string{"vault", "vault_detections", "vault_b8", "vault_b1"}, techniques: []string{"T1499", "T1078.001"},
		description: "[Vault B8] Step-down of the active node requested with a root token, by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^update\n?$`},
			{"request.path", `^sys/step-down\n?$`},
		},
	},
	{
		id: 100755, level: 8, parents: []int{100612, 100615, 100616, 100713},
		groups: []string{"vault", "vault_detections", "vault_b9"}, techniques: []string{"T1555"},
		description: "[Vault B9] Snapshot of all storage taken, by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^read\n?$`},
			{"request.path", `^sys/storage/raft/snapshot\n?$`},
		},
	},
	{
		id: 100746, level: 15, parents: []int{100611, 100617, 100618},
		groups: []string{"vault", "vault_detections", "vault_b10"}, techniques: []string{"T1565.001"},
		description: "[Vault B10] Restore of all data from a snapshot requested: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/storage/raft/snapshot(?:-force)?\n?$`},
			{"auth.policy_results.allowed", `^true\n?$`},
		},
	},
	{
		id: 100754, level: 15, parents: []int{100600},
		groups: []string{"vault", "vault_detections", "vault_b10"}, techniques: []string{"T1565.001"},
		description: "[Vault B10] All data is being replaced from a snapshot: $(vault_message)",
		when: []condition{
			{"vault_message", `^applying snapshot\s*\n?$`},
		},
	},
	{
		id: 100747, level: 13, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_b11"}, techniques: []string{"T1537"},
		description: "[Vault B11] Automatic snapshots configured: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/storage/raft/snapshot-auto/config/.`},
		},
	},
	{
		id: 100748, level: 11, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_b11"}, techniques: []string{"T1489"},
		description: "[Vault B11] Raft peers or autopilot changed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/storage/raft/(?:remove-peer|autopilot/configuration)\n?$`},
		},
	},
	{
		id: 100749, level: 14, parents: []int{100611, 100617, 100618},
		groups: []string{"vault", "vault_detections", "vault_b12"}, techniques: []string{"T1555"},
		description: "[Vault B12] Raw storage access, which bypasses all policies: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.path", `^sys/raw(?:/|\n?$)`},
			{"auth.policy_results.allowed", `^true\n?$`},
		},
	},
	{
		id: 100750, level: 13, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_b13"}, techniques: []string{"T1537"},
		description: "[Vault B13] Replication changed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/replication/(?!dr/secondary/generate-operation-token/)`},
		},
	},
	{
		id: 100751, level: 14, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_b13"}, techniques: []string{"T1537"},
		description: "[Vault B13] Token for a new secondary created: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/replication/.*/secondary-token\n?$`},
		},
	},
	{
		id: 100752, level: 5, parents: []int{100612, 100615, 100616},
		groups:      []string{"vault", "vault_detections", "vault_b13"},
		description: "[Vault B13] Encryption key rotated, by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/rotate(?:/keyring)?\n?$`},
		},
	},
	{
		id: 100753, level: 9, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_b13"}, techniques: []string{"T1562.001"},
		description: "[Vault B13] Automatic rotation of the encryption key disabled, by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/rotate/(?:keyring/)?config\n?$`},
			{"request.data.enabled", `^false\n?$`},
		},
	},
	{
		id: 100759, level: 7, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_b13"}, techniques: []string{"T1562.001"},
		description: "[Vault B13] Automatic rotation of the encryption key configured, possibly disabled, by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/rotate/(?:keyring/)?config\n?$`},
			{"request.data.enabled", `^hmac-sha256:`},
		},
	},
	{
		id: 100760, level: 8, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c1"}, techniques: []string{"T1098"},
		description: "[Vault C1] Policy changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/polic(?:y|ies/[^/]+)/.`},
		},
	},
	{
		id: 100761, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c1"}, techniques: []string{"T1098"},
		description: "[Vault C1] Default policy changed, which nearly every token has: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/polic(?:y|ies/(?:detailed/)?acl)/(?i:default)\n?$`},
		},
	},
	{
		id: 100762, level: 8, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c4"}, techniques: []string{"T1098"},
		description: "[Vault C4] Identity changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^identity/(?:entity|group|entity-alias|group-alias|alias|persona)(?:/|\n?$)`},
		},
	},
	{
		id: 100763, level: 10, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c6"}, techniques: []string{"T1556"},
		description: "[Vault C6] Auth method enabled: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/auth/(?!.*/tune\n?$).`},
		},
	},
	{
		id: 100764, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c6"}, techniques: []string{"T1531"},
		description: "[Vault C6] Auth method disabled, with all its tokens: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^delete\n?$`},
			{"request.path", `^sys/auth/.`},
		},
	},
	{
		id: 100765, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c6"}, techniques: []string{"T1531"},
		description: "[Vault C6] Mount moved to another path, by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/remount\n?$`},
		},
	},
	{
		id: 100766, level: 7, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c7"}, techniques: []string{"T1136", "T1098"},
		description: "[Vault C7] Auth method user or role changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^auth/(?:(?!/(?:login|config)/).)+/(?:(?:roles|users|groups|map|certs)/.|role/(?![^/]+/(?:tag\n?$|(?:custom-)?secret-id(?:-accessor)?(?:/|\n?$))).)`},
		},
	},
	{
		id: 100767, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c7"}, techniques: []string{"T1484.002"},
		description: "[Vault C7] Auth method configured: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^auth/(?:(?!/(?:login|roles?|users|groups|map|certs)/).)+/config(?:/|\n?$)`},
		},
	},
	{
		id: 100768, level: 8, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c9"}, techniques: []string{"T1098.001"},
		description: "[Vault C9] Non-expiring secret ID created: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^auth/.+/role/[^/]+/secret-id\n?$`},
			{"response.data.secret_id_ttl", `^0\n?$`},
			{"response.data.secret_id_num_uses", `^0\n?$`},
		},
	},
	{
		id: 100769, level: 8, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c9"}, techniques: []string{"T1098.001"},
		description: "[Vault C9] Custom secret ID created: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^auth/.+/role/[^/]+/custom-secret-id\n?$`},
		},
	},
	{
		id: 100770, level: 9, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c10"}, techniques: []string{"T1550.001"},
		description: "[Vault C10] Orphan token created: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.path", `^auth/token/create-orphan\n?$`},
		},
	},
	{
		id: 100771, level: 9, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c10"}, techniques: []string{"T1550.001"},
		description: "[Vault C10] Token created without a parent: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.path", `^auth/token/create(?:/|\n?$)`},
			{"request.data.no_parent", `^true\n?$`},
		},
	},
	{
		id: 100782, level: 9, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c10"}, techniques: []string{"T1550.001"},
		description: "[Vault C10] Token created, possibly without a parent: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.path", `^auth/token/create(?:/|\n?$)`},
			{"request.data.no_parent", `^hmac-sha256:`},
		},
	},
	{
		id: 100772, level: 9, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c10"}, techniques: []string{"T1550.001"},
		description: "[Vault C10] Token created with a custom ID: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.path", `^auth/token/create(?:/|-orphan\n?$|\n?$)`},
			{"request.data.id", `\S`},
		},
	},
	{
		id: 100773, level: 9, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c10"}, techniques: []string{"T1550.001"},
		description: "[Vault C10] Token created with a TTL over 32 days: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.path", `^auth/token/create(?:/|-orphan\n?$|\n?$)`},
			{"response.auth.token_ttl", `^(?:276480[1-9]|27648[1-9]\d|2764[9]\d\d|276[5-9]\d{3}|27[7-9]\d{4}|2[89]\d{5}|[3-9]\d{6}|\d{8,})(?:\.\d+)?\n?$`},
		},
	},
	{
		id: 100774, level: 9, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c10"}, techniques: []string{"T1550.001"},
		description: "[Vault C10] Token role changed, which creates orphan tokens: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^auth/token/roles/.`},
			{"request.data.orphan", `^true\n?$`},
		},
	},
	{
		id: 100783, level: 9, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c10"}, techniques: []string{"T1550.001"},
		description: "[Vault C10] Token role changed, which may create orphan tokens: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^auth/token/roles/.`},
			{"request.data.orphan", `^hmac-sha256:`},
		},
	},
	{
		id: 100784, level: 14, parents: []int{100731},
		groups: []string{"vault", "vault_detections", "vault_c10", "vault_b2"}, techniques: []string{"T1550.001", "T1098.001"},
		description: "[Vault C10] Root token created without a parent: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.path", `^auth/token/create-orphan\n?$`},
		},
	},
	{
		id: 100785, level: 14, parents: []int{100731},
		groups: []string{"vault", "vault_detections", "vault_c10", "vault_b2"}, techniques: []string{"T1550.001", "T1098.001"},
		description: "[Vault C10] Root token created without a parent: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.data.no_parent", `^true\n?$`},
		},
	},
	{
		id: 100775, level: 14, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c11"}, techniques: []string{"T1505"},
		description: "[Vault C11] Plugin registered or pinned: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/plugins/(?:catalog|pins|runtimes)/.`},
		},
	},
	{
		id: 100776, level: 8, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c11"}, techniques: []string{"T1505"},
		description: "[Vault C11] Plugin reloaded or removed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/plugins/(?:reload/.|(?:catalog|pins|runtimes)/.)`},
		},
	},
	{
		id: 100777, level: 9, parents: []int{100600},
		groups: []string{"vault", "vault_detections", "vault_c11"}, techniques: []string{"T1505"},
		description: "[Vault C11] A registered plugin failed to start: $(vault_message)",
		when: []condition{
			{"vault_message", `^Error determining plugin version\b`},
		},
	},
	{
		id: 100778, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c13"}, techniques: []string{"T1556.006"},
		description: "[Vault C13] MFA changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^(?:identity|sys)/mfa/(?!validate\n?$)(?!.*/generate\n?$).`},
		},
	},
	{
		id: 100779, level: 11, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c13"}, techniques: []string{"T1606"},
		description: "[Vault C13] OIDC provider changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^identity/oidc/(?:config\n?$|(?:key|role|provider|client|assignment|scope)/[^/]+(?:/rotate)?\n?$)`},
		},
	},
	{
		id: 100780, level: 10, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c13"}, techniques: []string{"T1098"},
		description: "[Vault C13] Namespace changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/namespaces/.`},
		},
	},
	{
		id: 100781, level: 8, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c13"}, techniques: []string{"T1562.001"},
		description: "[Vault C13] CORS or UI headers changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/config/(?:cors\n?$|ui/.)`},
		},
	},
	{
		id: 100970, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_c13"}, techniques: []string{"T1098"},
		description: "[Vault C13] Change in a namespace, which the path names: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^.+?/(?:sys|identity|auth)/.`},
			{"", `"mount_point":"([^"]+/)(?:sys|identity|auth/(?!token/)[^"]+)/",.*"path":"\1(?!sys/(?:wrapping/|capabilities|leases/(?:lookup|renew|count)|renew|tools/|internal/)|identity/lookup/)(?:sys|identity|auth)/(?![^"]*/login(?:/|"))`},
		},
	},
	{
		id: 100800, level: 14, parents: []int{100611, 100617, 100618},
		groups: []string{"vault", "vault_detections", "vault_d5"}, techniques: []string{"T1555"},
		description: "[Vault D5] Decoy secret accessed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.path", `(?:^|/)vault-canary[^/]*(?:/|\n?$)`},
		},
	},
	{
		id: 100801, level: 9, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_d7"}, techniques: []string{"T1098"},
		description: "[Vault D7] Root credentials or configuration of a secrets engine changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.mount_class", `^secret\n?$`},
			{"request.mount_type", `^(?:database|aws|azure|gcp|gcpkms|alicloud|ldap|openldap|ad|consul|nomad|rabbitmq|mongodbatlas|terraform|kubernetes)\n?$`},
			{"request.path", `^(?!.+/(?:roles?|static-roles?|rolesets?|static-accounts?|impersonated-accounts?|creds|static-creds|library|keys)/).+/(?:config|rotate-root)(?:/|\n?$)`},
		},
	},
	{
		id: 100802, level: 13, parents: []int{100612, 100615, 100616, 100713},
		groups: []string{"vault", "vault_detections", "vault_d8"}, techniques: []string{"T1552.004"},
		description: "[Vault D8] Encryption key exported from Vault: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^read\n?$`},
			{"request.mount_type", `^transit\n?$`},
			{"request.path", `/(?:export/(?!public-key/|certificate-chain/)|backup/|byok-export/).`},
		},
	},
	{
		id: 100803, level: 11, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_d8"}, techniques: []string{"T1552.004"},
		description: "[Vault D8] Protection of an encryption key changed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^transit\n?$`},
			{"request.path", `/keys/[^/]+/(?:config|trim)\n?$`},
		},
	},
	{
		id: 100804, level: 13, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_d8"}, techniques: []string{"T1485"},
		description: "[Vault D8] Encryption key deleted: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^delete\n?$`},
			{"request.mount_type", `^transit\n?$`},
			{"request.path", `/keys/[^/]+\n?$`},
		},
	},
	{
		id: 100805, level: 13, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_d10"}, techniques: []string{"T1649"},
		description: "[Vault D10] Certificate signed without the limits of a role, or key of a CA moved: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^pki\n?$`},
			{"request.path", `^(?!.+/roles/[^/]+\n?$).+/(?:sign-verbatim(?:/|\n?$)|root/sign-(?:intermediate|self-issued)\n?$|issuer/[^/]+/sign-(?:intermediate|self-issued|revocation-list)\n?$|(?:root/generate|root/rotate|intermediate/generate|keys/generate|issuers/generate/[^/]+)/exported\n?$|config/ca\n?$|issuers/import/|keys/import\n?$|intermediate/set-signed\n?$)`},
		},
	},
	{
		id: 100806, level: 13, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_d10"}, techniques: []string{"T1649", "T1485"},
		description: "[Vault D10] Issuer or key of a CA deleted: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^delete\n?$`},
			{"request.mount_type", `^pki\n?$`},
			{"request.path", `^(?!.+/roles/[^/]+\n?$).+/(?:root|issuer/[^/]+|key/[^/]+)\n?$`},
		},
	},
	{
		id: 100807, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_d11"}, techniques: []string{"T1021.004"},
		description: "[Vault D11] SSH CA changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.mount_type", `^ssh\n?$`},
			{"request.path", `/config/ca\n?$`},
		},
	},
	{
		id: 100808, level: 9, parents: []int{100611, 100617, 100618},
		groups: []string{"vault", "vault_detections", "vault_d12"}, techniques: []string{"T1528"},
		description: "[Vault D12] Wrapping token used a second time, or invalid: $(request.path), from $(request.remote_address).",
		when: []condition{
			{"request.path", `^sys/wrapping/(?:unwrap|rewrap|lookup)\n?$`},
			{"error", `wrapping token is not valid or does not exist`},
		},
	},
	{
		id: 100830, level: 8, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_e1"}, techniques: []string{"T1485"},
		description: "[Vault E1] Versions of a secret permanently destroyed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^update\n?$`},
			{"request.mount_type", `^kv\n?$`},
			{"request.path", `/destroy/.`},
			{"", `"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/destroy/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1destroy/.`},
		},
	},
	{
		id: 100831, level: 8, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_e1"}, techniques: []string{"T1485"},
		description: "[Vault E1] Secret and all its versions permanently deleted: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^delete\n?$`},
			{"request.mount_type", `^kv\n?$`},
			{"request.path", `/metadata/.`},
			{"", `"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/metadata/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1metadata/.`},
		},
	},
	{
		id: 100832, level: 8, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_e1"}, techniques: []string{"T1485"},
		description: "[Vault E1] Unversioned secret permanently deleted: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^delete\n?$`},
			{"request.mount_type", `^kv\n?$`},
			{"request.path", `^(?!.+/(?:data|metadata)/)`},
		},
	},
	{
		id: 100833, level: 5, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_e2"}, techniques: []string{"T1485"},
		description: "[Vault E2] Secret deleted; an engine with versions can restore it: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^delete\n?$`},
			{"request.mount_type", `^kv\n?$`},
			{"request.path", `/data/.`},
			{"", `"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/data/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1data/.`},
		},
	},
	{
		id: 100834, level: 5, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_e2"}, techniques: []string{"T1485"},
		description: "[Vault E2] Versions of a secret deleted; they can be restored: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^update\n?$`},
			{"request.mount_type", `^kv\n?$`},
			{"request.path", `/delete/.`},
			{"", `"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/delete/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1delete/.`},
		},
	},
	{
		id: 100835, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_e3"}, techniques: []string{"T1490"},
		description: "[Vault E3] Secrets of a whole mount will delete themselves after a time: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^update\n?$`},
			{"request.mount_type", `^kv\n?$`},
			{"request.path", `/config\n?$`},
			{"request.data.delete_version_after", `^(?!null\n?$|(?:[+-]?(?>[0.]+)(?:[num]?s|[mhd])?)+\n?$)\S`},
			{"", `"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/config"|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1config"`},
		},
	},
	{
		id: 100841, level: 11, parents: []int{100835},
		groups: []string{"vault", "vault_detections", "vault_e3"}, techniques: []string{"T1490"},
		description: "[Vault E3] Time set after which the secrets of a whole mount are deleted. It is not known, and may be 0 for never: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.data.delete_version_after", `^hmac-sha256:`},
		},
	},
	{
		id: 100836, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_e3"}, techniques: []string{"T1490"},
		description: "[Vault E3] Number of versions kept changed for a whole mount: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^update\n?$`},
			{"request.mount_type", `^kv\n?$`},
			{"request.path", `/config\n?$`},
			{"request.data.max_versions", `^(?!null\n?$|[+-]?(?>[0.]+)\n?$)\S`},
			{"", `"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/config"|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1config"`},
		},
	},
	{
		id: 100837, level: 8, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_e3"}, techniques: []string{"T1490"},
		description: "[Vault E3] Time set after which the versions of a secret are deleted. If Vault hashed it, it is not known, and may be 0 for never: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^kv\n?$`},
			{"request.path", `/metadata/.`},
			{"request.data.delete_version_after", `^(?!null\n?$|(?:[+-]?(?>[0.]+)(?:[num]?s|[mhd])?)+\n?$)\S`},
			{"", `^(?=.*(?:"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/metadata/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1metadata/.))(?!(?>.*?"data":\{)(?=(?:"(?>[^"\\]*)":(?:"(?>[^"\\]*)"|(?>\w+)|\{(?>(?:"(?>[^"\\]*)"|[^{}"])*)\}),)*?"delete_version_after":"(hmac-sha256:\w{64})")(?:"(?>[^"\\]*)":(?:"(?>[^"\\]*)"|(?>\w+)|\{(?>(?:"(?>[^"\\]*)"|[^{}"])*)\}),)*?"max_versions":"\2")`},
		},
	},
	{
		id: 100838, level: 8, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_e3"}, techniques: []string{"T1490"},
		description: "[Vault E3] Number of versions kept changed for a secret: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^kv\n?$`},
			{"request.path", `/metadata/.`},
			{"request.data.max_versions", `^(?!null\n?$|[+-]?(?>[0.]+)\n?$)\S`},
			{"", `^(?=.*(?:"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/metadata/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1metadata/.))(?!(?>.*?"data":\{)(?=(?:"(?>[^"\\]*)":(?:"(?>[^"\\]*)"|(?>\w+)|\{(?>(?:"(?>[^"\\]*)"|[^{}"])*)\}),)*?"delete_version_after":"(hmac-sha256:\w{64})")(?:"(?>[^"\\]*)":(?:"(?>[^"\\]*)"|(?>\w+)|\{(?>(?:"(?>[^"\\]*)"|[^{}"])*)\}),)*?"max_versions":"\2")`},
		},
	},
	{
		id: 100839, level: 13, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_e5"}, techniques: []string{"T1485"},
		description: "[Vault E5] Secrets engine removed with all its data: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^delete\n?$`},
			{"request.path", `^sys/mounts/.`},
		},
	},
	{
		id: 100840, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_e6"}, techniques: []string{"T1531"},
		description: "[Vault E6] Leases revoked by prefix: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/(?:leases/)?revoke-(?:prefix|force)/.`},
		},
	},
	{
		id: 100850, level: 5, parents: []int{100613, 100624, 100625},
		groups: []string{"vault", "vault_detections", "authentication_failed", "vault_f1"}, techniques: []string{"T1110.001"},
		description: "[Vault F1] Login failed: $(request.path), from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|read)\n?$`},
			{"request.path", `^auth/(?:(?!/(?:roles?|users|groups|map|certs|config)/).)+/(?:login(?:/|\n?$)|callback\n?$)|^sys/mfa/validate\n?$`},
			{"", `"operation\\?"\s*:\s*\\?"(?:create|update)|/oidc/callback`},
		},
	},
	{
		id: 100851, level: 9, parents: []int{100850},
		groups: []string{"vault", "vault_detections", "authentication_failures", "vault_f1"}, techniques: []string{"T1110.001"},
		description: "[Vault F1] 5 failed logins from $(request.remote_address) within 5 minutes, the last at $(request.path).",
		when:        []condition{},
		counts:      &frequency{rule: 100850, times: 5, seconds: 300, same: "request.remote_address", different: ""},
	},
	{
		id: 100854, level: 5, parents: []int{100850},
		groups: []string{"vault", "vault_detections", "authentication_failed", "vault_f1"}, techniques: []string{"T1110.001"},
		description: "[Vault F1] Login failed: $(request.path), from a client behind a load balancer, whose address may be $(request.headers.x-forwarded-for).",
		when: []condition{
			{"request.headers.x-forwarded-for", `.`},
		},
	},
	{
		id: 100855, level: 9, parents: []int{100854},
		groups: []string{"vault", "vault_detections", "authentication_failures", "vault_f1"}, techniques: []string{"T1110.001"},
		description: "[Vault F1] 5 failed logins from a client behind a load balancer within 5 minutes, whose address may be $(request.headers.x-forwarded-for), the last at $(request.path).",
		when:        []condition{},
		counts:      &frequency{rule: 100854, times: 5, seconds: 300, same: "request.headers.x-forwarded-for", different: ""},
	},
	{
		id: 100852, level: 8, parents: []int{100600},
		groups: []string{"vault", "vault_detections", "authentication_failures", "vault_f1"}, techniques: []string{"T1110.001"},
		description: "[Vault F1] User locked out after too many failed logins: $(vault_message)",
		when: []condition{
			{"vault_message", `^login attempts exceeded\b`},
		},
	},
	{
		id: 100853, level: 7, parents: []int{100612, 100615, 100616, 100713},
		groups: []string{"vault", "vault_detections", "vault_f10"}, techniques: []string{"T1526", "T1069"},
		description: "[Vault F10] Vault configuration read: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.path", `^(?:sys/(?:capabilities-accessor\n?$|audit-hash/.|audit/?\n?$|internal/(?:counters/activity/export\n?$|inspect/.)|pprof(?:/|\n?$)|monitor/?\n?$|in-flight-req/?\n?$|host-info/?\n?$|config/state/.)|auth/token/accessors/?\n?$)`},
		},
	},
	{
		id: 100900, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_g1"}, techniques: []string{"T1098"},
		description: "[Vault G1] Registry of agents changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^agent-registry/.`},
		},
	},
	{
		id: 100901, level: 14, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_g2"}, techniques: []string{"T1484.002"},
		description: "[Vault G2] Vault now accepts tokens of another issuer: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/config/oauth-resource-server(?:/|\n?$)`},
		},
	},
	{
		id: 100902, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_g4"}, techniques: []string{"T1098"},
		description: "[Vault G4] Provisioning of identities changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^identity/scim(?:/|\n?$)`},
		},
	},
	{
		id: 100903, level: 14, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_h1"}, techniques: []string{"T1537"},
		description: "[Vault H1] Secrets are copied to another system: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/sync/destinations/[^/]+/.`},
		},
	},
	{
		id: 100904, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_h1"}, techniques: []string{"T1537"},
		description: "[Vault H1] Copying of secrets configured: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/(?:sync/.|activation-flags/secrets-sync/activate\n?$)`},
		},
	},
	{
		id: 100905, level: 13, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_h2"}, techniques: []string{"T1555"},
		description: "[Vault H2] Snapshot loaded, to read secrets from it: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/storage/raft/snapshot-load(?:/|\n?$)`},
		},
	},
	{
		id: 100906, level: 12, parents: []int{100612, 100615, 100616, 100713},
		groups: []string{"vault", "vault_detections", "vault_h2"}, techniques: []string{"T1555"},
		description: "[Vault H2] Secret read or recovered from a snapshot: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.request_uri", `[?\x26](?:read|recover)_snapshot_id=`},
		},
	},
	{
		id: 100907, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_h2"}, techniques: []string{"T1565.001"},
		description: "[Vault H2] Secret recovered from a snapshot: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^recover\n?$`},
		},
	},
	{
		id: 100908, level: 9, parents: []int{100611, 100617, 100618},
		groups: []string{"vault", "vault_detections", "vault_h3"}, techniques: []string{"T1526"},
		description: "[Vault H3] Subscription to events: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.path", `^sys/events/subscri(?:be/.|ptions(?:/|\n?$))`},
		},
	},
	{
		id: 100909, level: 11, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_h5"}, techniques: []string{"T1565.001"},
		description: "[Vault H5] Transformation of values changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.mount_type", `^transform\n?$`},
			{"request.path", `/transformations?/.`},
		},
	},
	{
		id: 100910, level: 11, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_h5"}, techniques: []string{"T1098.001"},
		description: "[Vault H5] KMIP client credential created: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^kmip\n?$`},
			{"request.path", `/scope/[^/]+/role/[^/]+/credential/(?:generate|sign)\n?$`},
		},
	},
	{
		id: 100911, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_h5"}, techniques: []string{"T1552.004"},
		description: "[Vault H5] Key given to the key management of another provider: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^keymgmt\n?$`},
			{"request.path", `/(?:kms/[^/]+/key|key/[^/]+/kms)/[^/]+\n?$`},
		},
	},
	{
		id: 100912, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_i1"}, techniques: []string{"T1649"},
		description: "[Vault I1] Certificates by ACME configured: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^pki\n?$`},
			{"request.path", `/config/acme\n?$`},
		},
	},
	{
		id: 100913, level: 5, parents: []int{100912},
		groups:      []string{"vault", "vault_detections", "vault_i1"},
		description: "[Vault I1] Certificates by ACME disabled: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.data.enabled", `^false\n?$`},
		},
	},
	{
		id: 100914, level: 8, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_i1"}, techniques: []string{"T1649"},
		description: "[Vault I1] ACME client key created: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^pki\n?$`},
			{"request.path", `/acme/new-eab\n?$`},
		},
	},
	{
		id: 100915, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_i2"}, techniques: []string{"T1649"},
		description: "[Vault I2] Certificates by EST, SCEP or CMP configured: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^pki\n?$`},
			{"request.path", `/config/(?:est|scep|cmp)\n?$`},
		},
	},
	{
		id: 100916, level: 11, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_i3"}, techniques: []string{"T1649"},
		description: "[Vault I3] Role for certificates of any name: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^pki\n?$`},
			{"request.path", `^(?:(?!/roles/).)+/roles/[^/]+\n?$`},
			{"request.data.allow_any_name", `^(?!false\n?$)`},
		},
	},
	{
		id: 100917, level: 11, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_i3"}, techniques: []string{"T1649"},
		description: "[Vault I3] Role for certificates of subdomains: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^pki\n?$`},
			{"request.path", `^(?:(?!/roles/).)+/roles/[^/]+\n?$`},
			{"request.data.allow_subdomains", `^(?!false\n?$)`},
		},
	},
	{
		id: 100918, level: 11, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_i3"}, techniques: []string{"T1649"},
		description: "[Vault I3] Role whose certificates are not stored, and so cannot be listed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^pki\n?$`},
			{"request.path", `^(?:(?!/roles/).)+/roles/[^/]+\n?$`},
			{"request.data.no_store", `^(?!false\n?$)`},
		},
	},
	{
		id: 100919, level: 11, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_i3"}, techniques: []string{"T1649"},
		description: "[Vault I3] Domains of a role for certificates changed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^pki\n?$`},
			{"request.path", `^(?:(?!/roles/).)+/roles/[^/]+\n?$`},
			{"request.data.allowed_domains", `\S`},
		},
	},
	{
		id: 100920, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_i4"}, techniques: []string{"T1021.004"},
		description: "[Vault I4] Role for SSH certificates that are valid for every user: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^ssh\n?$`},
			{"request.path", `^(?:(?!/roles/).)+/roles/[^/]+\n?$`},
			{"request.data.allow_empty_principals", `^(?!false\n?$)`},
		},
	},
	{
		id: 100921, level: 5, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_i4"}, techniques: []string{"T1021.004"},
		description: "[Vault I4] SSH key signed without naming users: valid for the role's default user, or for all if the role has none: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^ssh\n?$`},
			{"request.path", `/(?:sign|issue)/[^/]+\n?$`},
		},
	},
	{
		id: 100922, level: 3, parents: []int{100921},
		groups:      []string{"vault", "vault_detections", "vault_i4"},
		description: "[Vault I4] SSH key signed for named users: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.data.valid_principals", `\S`},
		},
	},
	{
		id: 100923, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_j1"}, techniques: []string{"T1484.002"},
		description: "[Vault J1] Issuer of Vault's identity tokens changed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^identity/oidc/config\n?$`},
			{"request.data.issuer", `\S`},
		},
	},
	{
		id: 100924, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_j1"}, techniques: []string{"T1484.002"},
		description: "[Vault J1] Trust of another system in Vault configured: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.mount_type", `^(?!(?:kv|cubbyhole)\n?$).+\n?$`},
			{"request.path", `/config(?:/|\n?$)`},
			{"", `"(?:identity_token_audience|service_account_email|role_arn)":`},
		},
	},
	{
		id: 100925, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_j1"}, techniques: []string{"T1484.002"},
		description: "[Vault J1] Key of a mount's identity tokens changed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/(?:mounts|auth)/.`},
			{"", `"identity_token_key":`},
		},
	},
	{
		id: 100926, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_j2"}, techniques: []string{"T1098"},
		description: "[Vault J2] Sentinel policy changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/policies/(?:detailed/)?(?:egp|rgp)/.`},
		},
	},
	{
		id: 100927, level: 13, parents: []int{100612, 100615, 100616, 100713},
		groups: []string{"vault", "vault_detections", "vault_j2"}, techniques: []string{"T1548"},
		description: "[Vault J2] Sentinel policy overridden: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.policy_override", `^true\n?$`},
		},
	},
	{
		id: 100928, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_j3"}, techniques: []string{"T1098"},
		description: "[Vault J3] Control group request approved: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/control-group/authorize\n?$`},
		},
	},
	{
		id: 100929, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_j4"}, techniques: []string{"T1531"},
		description: "[Vault J4] Namespace locked or unlocked: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/namespaces/api-lock/(?:un)?lock(?:/|\n?$)`},
		},
	},
	{
		id: 100933, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_j4"}, techniques: []string{"T1098"},
		description: "[Vault J4] Group policy application mode changed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/config/group-policy-application\n?$`},
		},
	},
	{
		id: 100930, level: 9, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_j5"}, techniques: []string{"T1562.001"},
		description: "[Vault J5] Counting of clients configured, possibly disabled: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/internal/counters/config\n?$`},
			{"request.data.enabled", `\S`},
		},
	},
	{
		id: 100931, level: 9, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_j5"}, techniques: []string{"T1562.001"},
		description: "[Vault J5] Licence changed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/(?:license(?:/|\n?$)|config/reload/license\n?$)`},
		},
	},
	{
		id: 100932, level: 11, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_j6"}, techniques: []string{"T1098"},
		description: "[Vault J6] Generated root token decoded, the last step before it can be used: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/decode-token\n?$`},
		},
	},
	{
		id: 100940, level: 0, parents: []int{100612, 100713},
		groups:      []string{"vault", "vault_detections"},
		description: "Path with dots or empty names, which Vault has resolved.",
		when: []condition{
			{"request.path", `(?:^|/)\.{0,2}/|/\.{1,2}\n?$|%(?:25)*2[eE]`},
		},
	},
	{
		id: 100941, level: 0, parents: []int{100612, 100713},
		groups:      []string{"vault", "vault_detections"},
		description: "Path with encoded dots.",
		when: []condition{
			{"request.request_uri", `^[^?]*%(?:25)*2[eE]`},
		},
	},
	{
		id: 100942, level: 0, parents: []int{100612, 100713},
		groups:      []string{"vault", "vault_detections"},
		description: "Path of a secret with a slash at its end, which Vault has taken away.",
		when: []condition{
			{"request.operation", `^(?:read|create|update|patch|delete)\n?$`},
			{"request.mount_type", `^kv\n?$`},
			{"request.path", `^(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/).)+/(?:data|metadata|delete|undelete|destroy|subkeys)/.+/\n?$`},
			{"", `"operation":"(?:(?!read")|read",.*"response":\{)`},
		},
	},
	{
		id: 100943, level: 12, parents: []int{100940, 100941, 100942},
		groups: []string{"vault", "vault_detections", "vault_k2"}, techniques: []string{"T1548"},
		description: "[Vault K2] Vault authorised one path and used another: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when:        []condition{},
	},
	{
		id: 100944, level: 14, parents: []int{100940, 100941, 100942},
		groups: []string{"vault", "vault_detections", "vault_k2"}, techniques: []string{"T1548", "T1485"},
		description: "[Vault K2] Secret deleted by a path that Vault did not check: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^delete\n?$`},
		},
	},
	{
		id: 100945, level: 14, parents: []int{100940, 100941, 100942},
		groups: []string{"vault", "vault_detections", "vault_k2"}, techniques: []string{"T1548", "T1485"},
		description: "[Vault K2] Versions of a secret deleted by a path that Vault did not check: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^update\n?$`},
			{"request.path", `/(?:delete|destroy)/.`},
		},
	},
	{
		id: 100946, level: 10, parents: []int{100613, 100624, 100625},
		groups: []string{"vault", "vault_detections", "vault_k2"}, techniques: []string{"T1548"},
		description: "[Vault K2] Request with dots or empty names in its path, which failed: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.path", `(?:^|/)\.{0,2}/|/\.{1,2}\n?$`},
		},
	},
	{
		id: 100947, level: 13, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_k3"}, techniques: []string{"T1098"},
		description: "[Vault K3] Policy whose name looks like a path: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/(?:policy|policies/(?:detailed/)?(?:acl|egp|rgp|password))/(?:[^/]+/.|.*\.\.)`},
		},
	},
	{
		id: 100952, level: 13, parents: []int{100613, 100624, 100625},
		groups: []string{"vault", "vault_detections", "vault_k3"}, techniques: []string{"T1098"},
		description: "[Vault K3] Policy name with path traversal denied: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/(?:policy|policies/(?:detailed/)?(?:acl|egp|rgp|password))/.*\.\.`},
		},
	},
	{
		id: 100948, level: 11, parents: []int{100611, 100617, 100618},
		groups: []string{"vault", "vault_detections", "vault_k5"}, techniques: []string{"T1562.006"},
		description: "[Vault K5] Suspicious request header: control characters, JSON, or more than 1 kB: $(request.operation) $(request.path), from $(request.remote_address).",
		when: []condition{
			{"", `"headers":\{(?:(?>[^"{}]+)|"(?>(?:(?>[^"\\]+)|\\.)*)")*?"(?:[^"\\]{1025}|(?>(?:(?>[^"\\{]+)|\{(?!\\")|\\(?:["\\/]|u(?!00[01])))*)(?:\\u00[01]|\\[bfnrt]|\{\\"))`},
		},
	},
	{
		id: 100949, level: 10, parents: []int{100613, 100624, 100625},
		groups: []string{"vault", "vault_detections", "vault_k6"}, techniques: []string{"T1098"},
		description: "[Vault K6] Unauthorised request for a root token or new unseal keys: $(request.operation) $(request.path), from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/(?:namespaces/.+/)?(?:rekey(?:-recovery-key)?|generate-root(?:-token)?|rotate/(?:root|recovery))(?:/|\n?$)`},
			{"error", `permission denied|missing client token|invalid token`},
		},
	},
	{
		id: 100950, level: 12, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_l1"}, techniques: []string{"T1098"},
		description: "[Vault L1] Workflow changed, which runs with its own privileges: $(request.operation) $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch|delete)\n?$`},
			{"request.path", `^sys/workflows/.`},
		},
	},
	{
		id: 100951, level: 13, parents: []int{100612, 100615, 100616},
		groups: []string{"vault", "vault_detections", "vault_l1"}, techniques: []string{"T1489"},
		description: "[Vault L1] Namespace sealed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.operation", `^(?:create|update|patch)\n?$`},
			{"request.path", `^sys/namespaces/.+/seal\n?$`},
		},
	},
	{
		id: 100720, level: 0, parents: []int{100613},
		groups:      []string{"vault", "vault_detections"},
		description: "Error after which a standby forwards the request.",
		when: []condition{
			{"error", `^(?:1 error occurred:(?:\s|\\+[nt])+\* )?(?:[\w ./-]+: )*(?:cannot write to readonly storage|please forward to the active node|node is not the leader)(?:\s|\\+[nt])*\n?$`},
		},
	},
	{
		id: 100721, level: 0, parents: []int{100613},
		groups:      []string{"vault", "vault_detections"},
		description: "Good login whose token a standby cannot store.",
		when: []condition{
			{"error", `^invalid request\n?$`},
			{"request.mount_running_version", `\+builtin\.bao\n?$`},
			{"request.path", `^auth/(?:(?!/(?:roles?|users|groups|map|certs|config)/).)+/(?:login(?:/|\n?$)|callback\n?$)|^sys/mfa/validate\n?$`},
		},
	},
	{
		id: 100722, level: 3, parents: []int{100720, 100721},
		groups:      []string{"vault", "vault_detections", "vault_ordinary"},
		description: "[Vault audit] A standby forwards a request to the active node: $(request.operation) $(request.path).",
		when:        []condition{},
	},
	{
		id: 100723, level: 5, parents: []int{100613},
		groups:      []string{"vault", "vault_detections"},
		description: "[Vault audit] Request for a token by $(auth.display_name) is invalid, or a standby forwards it: $(request.path).",
		when: []condition{
			{"error", `^1 error occurred:(?:\s|\\+[nt])+\* invalid request(?:\s|\\+[nt])*\n?$`},
			{"request.mount_running_version", `\+builtin\.bao\n?$`},
			{"request.path", `^auth/token/create(?:/|-orphan\n?$|\n?$)`},
		},
	},
	{
		id: 100724, level: 3, parents: []int{100604},
		groups:      []string{"vault", "vault_detections", "vault_ordinary"},
		description: "[Vault operational] Info: A standby cannot write, and leaves that to the active node: $(vault_message)",
		when: []condition{
			{"", `error\\?"?[=:]\\?"(?:[\w ./-]+: )*cannot write to readonly storage\\?"|failed to mark token as revoked(?:\s*\n?$|\\?"|\\n)`},
		},
	},
	{
		id: 100725, level: 4, parents: []int{100600},
		groups:      []string{"vault", "vault_detections", "vault_ordinary"},
		description: "[Vault operational] Info: OpenBao sets up its mounts: $(vault_message)",
		when: []condition{
			{"vault_message", `^successfully mounted\b`},
			{"", `\+builtin\.bao\b`},
		},
	},
	{
		id: 100726, level: 3, parents: []int{100703},
		groups:      []string{"vault", "vault_detections", "vault_ordinary"},
		description: "[Vault operational] Info: OpenBao opens an audit device that it had before: $(vault_message)",
		when:        []condition{},
		counts:      &frequency{rule: 100725, times: 2, seconds: 5, same: "", different: ""},
	},
	{
		id: 100727, level: 12, parents: []int{100600},
		groups: []string{"vault", "vault_detections", "vault_a2"}, techniques: []string{"T1562.008"},
		description: "[Vault A2] Audit device is added from the configuration file: $(vault_message)",
		when: []condition{
			{"vault_message", `^adding new audit device\b`},
		},
	},
	{
		id: 100728, level: 8, parents: []int{100850},
		groups: []string{"vault", "vault_detections", "authentication_failed", "authentication_failures", "vault_f1"}, techniques: []string{"T1110.001"},
		description: "[Vault F1] Login denied because the user is locked out, or else disabled or bound to other addresses: $(request.path), from $(request.remote_address).",
		when: []condition{
			{"error", `^permission denied\n?$`},
			{"request.mount_running_version", `\+builtin\.bao\n?$`},
			{"request.mount_type", `^(?:userpass|ldap|approle)\n?$`},
		},
	},
	{
		id: 100870, level: 3, parents: []int{100616},
		groups:      []string{"vault", "vault_detections", "vault_ordinary"},
		description: "[Vault audit] Secret $(request.path) written by $(auth.display_name).",
		when: []condition{
			{"request.mount_type", `(?i)^kv$`},
			{"", `^(?!.*(?:"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/(?:(?:metadata|destroy|delete|undelete)/|config")|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1(?:(?:metadata|destroy|delete|undelete)/|config")))`},
		},
	},
	{
		id: 100872, level: 3, parents: []int{100616},
		groups:      []string{"vault", "vault_detections", "vault_ordinary"},
		description: "[Vault audit] Versions of the secret $(request.path) recovered by $(auth.display_name).",
		when: []condition{
			{"request.operation", `(?i)^update$`},
			{"request.mount_type", `(?i)^kv$`},
			{"request.path", `/undelete/.`},
			{"", `"path":"(?:(?!/(?:data|metadata|delete|undelete|destroy|subkeys)/)[^"])+/undelete/.|"mount_point":"(?:[^"]+/)?([^"]+/)",.*"path":"\1undelete/.`},
		},
	},
	{
		id: 100877, level: 7, parents: []int{100615},
		groups:      []string{"vault", "vault_detections", "vault_ordinary"},
		description: "[Vault audit] Role of a secrets engine removed: $(request.path), by $(auth.display_name) from $(request.remote_address).",
		when: []condition{
			{"request.mount_type", `^(?!(?:ns_)?(?:kv|generic|cubbyhole|system|identity|token)\n?$).+\n?$`},
			{"request.path", `^(?!auth/).+/(?:(?:static-)?roles?|rolesets?|(?:static|impersonated)-accounts?|library)/[^/]+\n?$`},
		},
	},
	{
		id: 100871, level: 3, parents: []int{100615},
		groups:      []string{"vault", "vault_detections", "vault_ordinary"},
		description: "[Vault audit] $(request.path) deleted by its owner $(auth.display_name).",
		when: []condition{
			{"request.mount_type", `^(?:ns_)?cubbyhole\n?$`},
		},
	},
	{
		id: 100873, level: 3, parents: []int{100605},
		groups:      []string{"vault", "vault_detections", "vault_ordinary"},
		description: "[Vault operational] Info: Second line about the same sealing.",
		when: []condition{
			{"vault_message", `^vault is sealed\s*\n?$`},
		},
		counts: &frequency{rule: 100605, times: 2, seconds: 5, same: "", different: "vault_message"},
	},
	{
		id: 100874, level: 4, parents: []int{100600},
		groups:      []string{"vault", "vault_detections", "vault_ordinary"},
		description: "[Vault operational] Info: Vault received a shutdown signal.",
		when: []condition{
			{"vault_message", `(?:^|std(?:out|err) F |^\{"log":")(?:==>|==\\u003e) (?:Vault|OpenBao) shutdown triggered`},
		},
	},
	{
		id: 100875, level: 8, parents: []int{100605},
		groups:      []string{"vault", "vault_detections", "service_availability", "vault_shutdown"},
		description: "[Vault operational] Vault shuts down, and is sealed for that.",
		when: []condition{
			{"vault_message", `^marked as sealed\s*\n?$`},
		},
		counts: &frequency{rule: 100874, times: 2, seconds: 5, same: "", different: ""},
	},
	{
		id: 100876, level: 3, parents: []int{100605},
		groups:      []string{"vault", "vault_detections", "vault_ordinary"},
		description: "[Vault operational] Info: Second line about the same shutdown.",
		when: []condition{
			{"vault_message", `^vault is sealed\s*\n?$`},
		},
		counts: &frequency{rule: 100874, times: 2, seconds: 120, same: "", different: ""},
	},
	{
		id: 100880, level: 0, parents: []int{100619, 100711},
		groups:      []string{"vault", "vault_own"},
		description: "Lookup token request about an accessor, or its renewal.",
		when: []condition{
			{"auth.policies", `^\[\s*(?:\\?"default\\?",\s*)?(?:\\?"wazuh-inventory\\?",\s*)?\\?"wazuh-lookup(?:-list|\\?",\s*\\?"wazuh-lookup-list)?\\?"\s*\]\n?$`},
			{"request.operation", `^update\n?$`},
			{"request.path", `^(?:auth/token/(?:lookup-accessor|renew-self)|sys/capabilities-accessor|sys/audit-hash/(?!.*/\.).+)\n?$`},
		},
	},
	{
		id: 100881, level: 0, parents: []int{100619, 100711},
		groups:      []string{"vault", "vault_own"},
		description: "Lookup token request about an identity, a policy or itself.",
		when: []condition{
			{"auth.policies", `^\[\s*(?:\\?"default\\?",\s*)?(?:\\?"wazuh-inventory\\?",\s*)?\\?"wazuh-lookup(?:-list|\\?",\s*\\?"wazuh-lookup-list)?\\?"\s*\]\n?$`},
			{"request.operation", `^read\n?$`},
			{"request.path", `^(?:auth/token/lookup-self|sys/(?:audit|auth|ha-status|locked-users|quotas/config|quotas/rate-limit/[^/.][^/]*)|identity/(?:entity|group)/id/[^/]+|identity/entity/name/(?!(?:.*/)?\.).+|auth/(?:[^/.][^/]*/){1,2}(?:role|certs|users)/[^/.][^/]*|sys/policies/acl/(?!.*(?:^|/)\.).+)\n?$`},
		},
	},
	{
		id: 100882, level: 0, parents: []int{100619, 100711},
		groups:      []string{"vault", "vault_own"},
		description: "Lookup token request about all accessors, aliases or rate limits.",
		when: []condition{
			{"auth.policies", `^\[\s*(?:\\?"default\\?",\s*)?(?:\\?"wazuh-inventory\\?",\s*)?\\?"wazuh-lookup(?:-list|\\?",\s*\\?"wazuh-lookup-list)?\\?"\s*\]\n?$`},
			{"request.operation", `^list\n?$`},
			{"request.path", `^(?:auth/token/accessors|identity/entity-alias/id|sys/quotas/rate-limit)/?\n?$`},
		},
	},
	{
		id: 100879, level: 0, parents: []int{100619, 100711},
		groups:      []string{"vault", "vault_own"},
		description: "Lookup token lists names for enrich unused.",
		when: []condition{
			{"auth.policies", `^\[\s*(?:\\?"default\\?",\s*)?\\?"wazuh-inventory\\?",\s*\\?"wazuh-lookup(?:-list|\\?",\s*\\?"wazuh-lookup-list)?\\?"\s*\]\n?$`},
			{"auth.policy_results.allowed", `^true\n?$`},
			{"request.operation", `^(?:list|read)\n?$`},
			{"request.path", `^sys/mounts\n?$|/\n?$`},
		},
	},
	{
		id: 100883, level: 3, parents: []int{100879, 100880, 100881, 100882},
		groups:      []string{"vault", "vault_own"},
		description: "[Vault own] Look-up with a token of custom-vault: $(request.operation) $(request.path), from $(request.remote_address).",
		when:        []condition{},
	},
	{
		id: 100809, level: 3, parents: []int{100611, 100613, 100800},
		groups:      []string{"vault", "vault_own"},
		description: "[Vault own] Test with a token of custom-vault, which Vault denied, from $(request.remote_address).",
		when: []condition{
			{"request.data.custom_vault_test", `\S`},
			{"auth.policies", `^\[\s*(?:\\?"default\\?",\s*)?(?:\\?"wazuh-inventory\\?",\s*)?\\?"wazuh-lookup(?:-list|\\?",\s*\\?"wazuh-lookup-list)?\\?"\s*\]\n?$`},
			{"auth.policy_results.allowed", `^false\n?$`},
			{"request.operation", `^read\n?$`},
		},
	},
	{
		id: 100884, level: 0, parents: []int{100619},
		groups:      []string{"vault", "vault_own"},
		description: "The responder's token revokes a token, destroys a secret id, disables or enables an entity, looks at a lease, or is renewed.",
		when: []condition{
			{"auth.policies", `^\[\s*(?:\\?"default\\?",\s*)?\\?"wazuh-respond\\?"\s*\]\n?$`},
			{"request.operation", `^update\n?$`},
			{"request.path", `^(?:auth/token/(?:revoke-accessor|renew-self)|identity/entity/id/[^/]+|sys/leases/lookup|auth/(?:[^/.][^/]*/){1,2}role/[^/.][^/]*/secret-id-accessor/(?:lookup|destroy))\n?$`},
		},
	},
	{
		id: 100888, level: 0, parents: []int{100619, 100711},
		groups:      []string{"vault", "vault_own"},
		description: "The responder's token looks at itself, or lists accessors.",
		when: []condition{
			{"auth.policies", `^\[\s*(?:\\?"default\\?",\s*)?\\?"wazuh-respond\\?"\s*\]\n?$`},
			{"request.operation", `^(?:read|list)\n?$`},
			{"request.path", `^auth/(?:token/(?:lookup-self|accessors/?)|(?:[^/.][^/]*/){1,2}role/[^/.][^/]*/secret-id/?)\n?$`},
		},
	},
	{
		id: 100889, level: 3, parents: []int{100884, 100888},
		groups:      []string{"vault", "vault_own"},
		description: "[Vault own] Response with a token of custom-vault: $(request.operation) $(request.path), from $(request.remote_address).",
		when:        []condition{},
	},
	{
		id: 100885, level: 0, parents: []int{100619},
		groups:      []string{"vault", "vault_own"},
		description: "The sealer's token seals, is renewed, or asks what it may do.",
		when: []condition{
			{"auth.policies", `^\[\s*(?:\\?"default\\?",\s*)?\\?"(?:wazuh-seal|vault-sealer)\\?"\s*\]\n?$`},
			{"request.operation", `^update\n?$`},
			{"request.path", `^(?:sys/seal|sys/capabilities-self|auth/token/renew-self)\n?$`},
		},
	},
	{
		id: 100886, level: 0, parents: []int{100619},
		groups:      []string{"vault", "vault_own"},
		description: "The sealer's token looks at itself.",
		when: []condition{
			{"auth.policies", `^\[\s*(?:\\?"default\\?",\s*)?\\?"(?:wazuh-seal|vault-sealer)\\?"\s*\]\n?$`},
			{"request.operation", `^read\n?$`},
			{"request.path", `^auth/token/lookup-self\n?$`},
		},
	},
	{
		id: 100887, level: 3, parents: []int{100885, 100886},
		groups:      []string{"vault", "vault_own", "vault_own_seal"},
		description: "[Vault own] Request with the token of vault-seal: $(request.operation) $(request.path), from $(request.remote_address).",
		when:        []condition{},
	},
	{
		id: 100890, level: 3, parents: []int(nil),
		groups:      []string{"vault", "vault_unread"},
		description: "[Vault] Audit record in the format JSONx, which custom-vault does not understand: enable an audit device with format=json.",
		when: []condition{
			{"$decoder", `(?i)^vault-jsonx$`},
		},
	},
	{
		id: 100891, level: 3, parents: []int(nil),
		groups:      []string{"vault", "vault_unread"},
		description: "[Vault] Line in a log of Vault that custom-vault does not understand.",
		when: []condition{
			{"$location", `(?i)^(?:\([^)]*\) [^>]*->)?(?!.*(?:vault|bao)[_.-]?(?:agent|seal|unseal|init|backup|snapshot|proxy|exporter|injector|operator|secrets|csi)[^/]*\n?$)(?:.*[/._@-])?(?:vaultd?|openbao|bao)(?:[/._@-]|\n?$)`},
		},
	},
	{
		id: 100892, level: 3, parents: []int{100891},
		groups:      []string{"vault", "vault_unread"},
		description: "[Vault] Line of the server log without its level: set out_format in the agent's block, as in agent.xml.",
		when: []condition{
			{"$program", `^(?:core|audit|auth|events|expiration|identity|policy|quotas|replication|rollback|seals?|secrets|service_registration|storage|system|token)(?:\.|\n?$)`},
		},
	},
	{
		id: 100893, level: 3, parents: []int{100600},
		groups:      []string{"vault", "vault_unread"},
		description: "[Vault] Second part of an audit record that was cut: collect the file of an audit device instead.",
		when: []condition{
			{"vault_message", `hmac-sha256:\w|",\\?"|\\?"type\\?":\\?"re(?:quest|sponse)\\?"\}`},
		},
	},
	{
		id: 100894, level: 3, parents: []int{100600},
		groups:      []string{"vault", "vault_unread"},
		description: "[Vault] Line of Vault's server log that custom-vault does not understand.",
		when: []condition{
			{"$program", `^(?!(?:core|audit|seals)\n?$)`},
			{"", `^(?!error=|\||==>|[A-Z][\w ()/-]*:(?: |\n?$)|(?:\d\S*\s+){0,2}\[\w+\]\s)\S`},
		},
	},
}

var decoders = []decoderRow{
	{
		name: "vault-jsonx", child: false,
		pattern: `^(?>[^\x3c{]*)(?:\x3c\d+>(?>[^\x3c{]*))?\x3cjson:\w+[\s>]`,
	},
	{
		name: "vault-jsonx", child: false,
		program: `^(?!vault-seal\n?$)`,
		pattern: `^(?>[^\x3c{]*)(?:\x3c\d+>(?>[^\x3c{]*))?\x3cjson:\w+[\s>]`,
	},
	{
		name: "vault", child: false,
		program: `(?i)^(?!.*(?:vault|bao)[_.-]?(?:agent|seal|unseal|init|backup|snapshot|proxy|exporter|ssh|helper|injector|operator|secrets|csi|env|k8s))(?:.*[/._@(-])?(?:vaultd?|openbao|bao)(?:\n?$|[/._@)-])`,
	},
	{
		name: "vault", child: false,
		program: `^(?!vault-seal\n?$)`,
		pattern: `^(?:(?:\d{4}-\d\d-\d\dT)?[\d:.]+(?:Z|[+-]\d{4})\s\[(?:TRACE|DEBUG|INFO|WARN|ERROR)\]\s+(?:core|audit|auth(?!\.handler)|events|expiration|identity|policy|quotas|replication|rollback|seal|secrets|storage|token)[\w.-]*: |(?>[^{]*)(?>(?:\{(?!\s*"@)(?>[^{]*)){0,9})\{\s*"@\w+"\s*:(?=.*?"@message"\s*:\s*")(?=.*?"@module"\s*:\s*"(?:core|audit|auth(?!\.handler)|events|expiration|identity|policy|quotas|replication|rollback|seal|secrets|storage|token)[\w.-]*"))`,
	},
	{
		name: "vault", child: false,
		program: `^(?:core|audit|seals)\n?$`,
		pattern: `^(?:marked as sealed|vault is (?:un)?sealed|post-unseal setup failed|(?:enabled|disabled) audit backend|(?:enable|disable) audit mount failed|failed to audit re(?:quest|sponse)|failed to create audit entry|log re(?:quest|sponse) underlying pipeline error|(?:audit: )?backend failed to (?:log|include)|panic during logging|root generation (?:initialized|finished|canceled)|(?:rekey|rotation) initialized|root key rotated|adding new audit device|successfully mounted: .*builtin[.]bao|security barrier rekeyed|login attempts exceeded|mount tuning of audit_non_hmac_|applying snapshot\s*\n?$|Error determining plugin version)`,
	},
	{
		name: "vault", child: false,
		pattern: `^(?:FO|RN|ROR|BUG|ACE)\]\s+(?:core|audit|auth|events|expiration|identity|policy|quotas|replication|rollback|seal|secrets|storage|token)[\w.-]*: `,
	},
	{
		name: "vault", child: false,
		pattern: `^(?:(?:\x3c\d+>|\d|:\d\d\s|\{"log":"|(?:\w+\s)?[FP]\s|[\w./-]*\[\d+\]:\s|[A-Z][a-z]{2}\s+\d|(?:\s+|\[pod/\S+\]\s|[\w.-]+\s+\|\s)(?=\d{4}-)).{0,160}?\d{1,4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d{4})\s\[(?:TRACE|DEBUG|INFO|WARN|ERROR)\]\s+(?:core|audit|auth(?!\.handler)|events|expiration|identity|policy|quotas|replication|rollback|seal|secrets|storage|token)[\w.-]*: |(?>[^{]*)(?>(?:\{(?!\s*"@)(?>[^{]*)){0,9})\{\s*"@\w+"\s*:(?=.*?"@message"\s*:\s*")(?=.*?"@module"\s*:\s*"(?:core|audit|auth(?!\.handler)|events|expiration|identity|policy|quotas|replication|rollback|seal|secrets|storage|token)[\w.-]*")|(?>[^{]*)\{"log":"\{\\"@\w+\\":(?=.*?\\"@message\\":\\")(?=.*?\\"@module\\":\\"(?:core|audit|auth(?!\.handler)|events|expiration|identity|policy|quotas|replication|rollback|seal|secrets|storage|token)[\w.-]*\\"))`,
	},
	{
		name: "vault", child: false,
		pattern: `^\s*\|\s+event not processed by enough 'sink' nodes`,
	},
	{
		name: "vault", child: false,
		pattern: `(?:^|std(?:out|err) F |^\{"log":")(?:==>|==\\u003e) (?:Vault|OpenBao) shutdown triggered`,
	},
	{
		name: "vault", child: true,
		pattern: `^(?:\d\S*\s+){0,2}\[(\w+)\]\s+([\w.-]+):\s+(.*)`,
		fields:  []string{"vault_level", "vault_component", "vault_message"},
	},
	{
		name: "vault", child: true,
		pattern: `^(?>[^{]*)(?>(?:\{(?!\s*"@)(?>[^{]*)){0,9})\{(?=\s*"@).*?"@level"\s*:\s*"(\w+)"`,
		fields:  []string{"vault_level"},
	},
	{
		name: "vault", child: true,
		pattern: `^(?>[^{]*)(?>(?:\{(?!\s*"@)(?>[^{]*)){0,9})\{(?=\s*"@).*?"@message"\s*:\s*"((?>[^"\\]*)(?>(?:\\.(?>[^"\\]*))*))"`,
		fields:  []string{"vault_message"},
	},
	{
		name: "vault", child: true,
		pattern: `^(?>[^{]*)(?>(?:\{(?!\s*"@)(?>[^{]*)){0,9})\{(?=\s*"@).*?"@module"\s*:\s*"([\w.-]+)"`,
		fields:  []string{"vault_component"},
	},
	{
		name: "vault", child: true,
		pattern: `^(?:FO|RN|ROR|BUG|ACE)\]\s+([\w.-]+):\s+(.*)`,
		fields:  []string{"vault_component", "vault_message"},
	},
	{
		name: "vault", child: true,
		pattern: `^(?!(?:\d\S*\s+){1,2}\[)(?:\x3c\d+>|\d|:\d\d\s|\{"log":"|(?:\w+\s)?[FP]\s|[\w./-]*\[\d+\]:\s|[A-Z][a-z]{2}\s+\d|(?:\s+|\[pod/\S+\]\s|[\w.-]+\s+\|\s)(?=\d{4}-)).{0,160}?\d{1,4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d{4})\s\[(\w+)\]\s+([\w.-]+):\s+(.*?)(?:(?:\\r)?(?:\\n)?","\w+":.*)?\n?$`,
		fields:  []string{"vault_level", "vault_component", "vault_message"},
	},
	{
		name: "vault", child: true,
		pattern: `^(?>[^{]*)\{"log":"(?=\{\\"@).*?\\"@level\\":\\"(\w+)\\"`,
		fields:  []string{"vault_level"},
	},
	{
		name: "vault", child: true,
		pattern: `^(?>[^{]*)\{"log":"(?=\{\\"@).*?\\"@message\\":\\"((?>(?:[^\\"]|\\u|\\\\(?:\\["\\]|[^\\"]))*))\\"`,
		fields:  []string{"vault_message"},
	},
	{
		name: "vault", child: true,
		pattern: `^(?>[^{]*)\{"log":"(?=\{\\"@).*?\\"@module\\":\\"([\w.-]+)\\"`,
		fields:  []string{"vault_component"},
	},
	{
		name: "vault", child: true,
		pattern: `^(?>\s*)(?!(?:\d\S*\s+){0,2}\[\w+\]\s|(?>[^{]*)(?>(?:\{(?!\s*"@)(?>[^{]*)){0,9})\{\s*"@|\{"log":"|(?:FO|RN|ROR|BUG|ACE)\]\s)(?!(?!(?:\d\S*\s+){1,2}\[)(?:\x3c\d+>|\d|:\d\d\s|\{"log":"|(?:\w+\s)?[FP]\s|[\w./-]*\[\d+\]:\s|[A-Z][a-z]{2}\s+\d|(?:\s+|\[pod/\S+\]\s|[\w.-]+\s+\|\s)(?=\d{4}-)).{0,160}?\d{1,4}-\d\d-\d\dT[\d:.]+(?:Z|[+-]\d{4})\s\[\w+\]\s)(\S.*)`,
		fields:  []string{"vault_message"},
	},
	{
		name: "vault", child: true,
		pattern: `from ([\d.]+):(\d+)`,
		fields:  []string{"srcip", "srcport"},
	},
	{
		name: "vault-seal", child: false,
		program: `(?i)^vault-seal$`,
	},
	{
		name: "vault-seal", child: true,
		pattern: `^(\w+)\s+-\s+(\w.*)`,
		fields:  []string{"vault_seal_level", "vault_seal_message"},
	},
	{
		name: "vault-seal", child: true,
		pattern: `\splan=(\S+)`,
		fields:  []string{"vault_seal_plan"},
	},
	{
		name: "vault-seal", child: true,
		pattern: `\snode=(\S+)`,
		fields:  []string{"vault_seal_node"},
	},
}
