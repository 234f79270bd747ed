package alert

// Bounds, in bytes and counts, on what is taken out of an alert. Vault accepts paths of 900 characters and metadata of
// any kind; the rest is shorter in honest records.
const (
	maxName  = 256
	maxPath  = 1024
	maxText  = 2048
	maxList  = 64
	maxPairs = 32
	maxLevel = 16 // of Wazuh's rules
	maxCount = 1<<31 - 1

	maxMembers = 256 // of an object that is kept apart in memory; honest ones have less than 40
)
