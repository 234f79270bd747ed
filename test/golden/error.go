package golden

// CheckError is Check for an error's message. A nil error fails the test, also with -update.
func CheckError(t T, label string, err error) {
	t.Helper()
	if err == nil {
		t.Errorf("%s: got no error", label)
		return
	}
	Check(t, label, err.Error())
}
