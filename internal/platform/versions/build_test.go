package versions

import "testing"

func TestAModulesVersionIsWrittenAsThatOfThePackages(t *testing.T) {
	t.Parallel()
	for module, want := range map[string]string{
		"v1.2.0-rc1":                                 "1.2.0~rc1",
		"v0.0.0-20261225203041-1385fcefd9ab":         "0.1.1~git20261225203041.1385fcefd9",
		"v1.2.0-rc1.0.20261225203041-1385fcefd9ab":   "1.2.0~rc1.git20261225203041.1385fcefd9",
		"v1.2.1-0.20261225203041-1385fcefd9ab+dirty": "1.2.1~git20261225203041.1385fcefd9+changed",
	} {
		if got := ofModule(module); got != want {
			t.Errorf("%s is written as %s, want %s", module, got, want)
		}
	}
}
