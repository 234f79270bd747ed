package config_test

import _ "custom-vault/internal/notify" // registers the kinds of destinations
