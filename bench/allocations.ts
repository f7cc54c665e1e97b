import { GCProfiler, getHeapStatistics } from 'node:v8';

/**
 * Starts to count the bytes that this thread allocates on V8's heap. V8's own `total_allocated_bytes` grows by whole
 * pages, which is too coarse for a single request.
 * @returns a function that ends the count, and returns the bytes
 */
export function countAllocations(): () => number {
  const profiler = new GCProfiler();
  profiler.start();
  const before = getHeapStatistics().used_heap_size;
  return () => {
    const grown = getHeapStatistics().used_heap_size - before;
    const collected = profiler
      .stop()
      .statistics.map(
        ({ beforeGC, afterGC }) => beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize,
      );
    return collected.reduce((sum, each) => sum + each, grown);
  };
}
