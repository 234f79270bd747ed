// Package wazuh5 tests what the product sends to Wazuh 5: findings, seal commands, and the changes of enrich setup. The indexer is a
// stand-in; with INDEXER and WAZUH5_FILES in the environment, a real OpenSearch holds the documents of a site.
package wazuh5
