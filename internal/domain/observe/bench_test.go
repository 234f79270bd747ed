package observe

import (
	"bytes"
	"fmt"
	"runtime"
	"syscall"
	"testing"
	"time"
)

// What it costs to add a record, and what a hundred thousand subjects take at the most.
func BenchmarkAHundredThousandSubjects(b *testing.B) {
	w := New(MaxSubjects)
	before := heap()
	records := 0
	fill := func(subjects, each int) {
		for i := range subjects {
			for j := range each {
				records++
				record := read(fmt.Sprint(records), fmt.Sprintf("secret/data/%d/%d", i, j), start)
				record.MountPoint, record.RemoteAddress, record.UserAgent = "secret/", fmt.Sprintf("10.%d.%d.1", i>>8&255, i&255), "Go-http-client/1.1"
				add(w, fmt.Sprint("entity:", i), record, always)
			}
		}
	}
	fill(MaxSubjects, 30)
	const most = 256
	used := float64(heap()-before) / (1 << 20)
	if used > most {
		b.Errorf("%d subjects take %.0f MiB, at most %d should be", len(w.subjects), used, most)
	}
	var saved bytes.Buffer
	began := time.Now()
	runtime.LockOSThread()
	begun := processorTime(b)
	copying := w.Copy()
	longest := processorTime(b) - begun
	if err := Save(&saved, func() (Part, error) {
		begun := processorTime(b)
		part, err := copying.Next()
		longest = max(longest, processorTime(b)-begun)
		return part, err
	}); err != nil {
		b.Fatal(err)
	}
	runtime.UnlockOSThread()
	if longest > 100*time.Millisecond {
		b.Errorf("an alert waits for %s while the memory is written down", longest)
	}
	took, size := time.Since(began), saved.Len()
	began = time.Now()
	if _, err := Load(&saved, true, start); err != nil {
		b.Fatal(err)
	}
	loaded := time.Since(began)
	record := read("", "secret/data/x", start)
	for i := 0; b.Loop(); i++ {
		record.RequestID = fmt.Sprint("b", i)
		record.Path = places[i%3].path
		add(w, fmt.Sprint("entity:", i%MaxSubjects), record, always)
	}
	b.ReportMetric(used, "MiB")
	b.ReportMetric(float64(size)/(1<<20), "MiB-saved")
	b.ReportMetric(float64(took.Milliseconds()), "ms-to-save")
	b.ReportMetric(float64(longest.Microseconds())/1000, "ms-an-alert-waits")
	b.ReportMetric(float64(loaded.Milliseconds()), "ms-to-load")
	b.ReportMetric(float64(len(w.subjects)), "subjects")
}

// processorTime is what this thread has used: how long something takes where nobody else wants the processor.
func processorTime(b *testing.B) time.Duration {
	b.Helper()
	const ofThisThread = 1 // RUSAGE_THREAD of Linux
	var used syscall.Rusage
	if err := syscall.Getrusage(ofThisThread, &used); err != nil {
		b.Fatal(err)
	}
	return time.Duration(used.Utime.Nano() + used.Stime.Nano())
}

// One subject that has done as much as is kept costs the most.
func BenchmarkABusySubject(b *testing.B) {
	w := New(MaxSubjects)
	record := read("", "", start)
	for i := 0; b.Loop(); i++ {
		record.RequestID, record.Path = fmt.Sprint(i), fmt.Sprint("secret/data/", i%500)
		add(w, "entity:busy", record, always)
	}
}

// heap is how many bytes are in use.
func heap() uint64 {
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return stats.HeapAlloc
}
