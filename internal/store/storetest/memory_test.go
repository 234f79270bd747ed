package storetest

import "testing"

func TestMemory(t *testing.T) {
	t.Parallel()
	RunPipeline(t, func(*testing.T) PipelineStore { return new(Memory) })
}
