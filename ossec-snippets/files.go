// Package snippets is what Wazuh loads for this integration, as files in a program: who installs it needs no checkout.
package snippets

import "embed"

// Files holds the folders decoders, rules, declared, ossec.conf, indexer, dashboard, vault-policies and wazuh5.
//
//go:embed decoders/*.xml rules/*.xml declared/*.xml ossec.conf/*.xml vault-policies/*.hcl indexer/* dashboard/* wazuh5/*
var Files embed.FS
