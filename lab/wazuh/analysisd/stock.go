package analysisd

import "embed"

// stockFiles is what little of Wazuh's own ruleset the lab has: the decoders json, ar_log_json and wazuh, and the rules
// 1, 201 to 205 and 650 to 658. File names are the stock ones, since they decide the order of loading.
//
//go:embed stock
var stockFiles embed.FS
