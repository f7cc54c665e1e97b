import type { Tracer } from '@tradewind/chassis/tracer.ts';
import { openTracer, type TracerOptions } from '@tradewind/tracing/open-tracer.ts';
import type { Registry } from 'prom-client';

/** A tracer for each service of this process, so that each span names its service. */
export interface Tracers {
  of(service: string): Tracer | undefined;
  close(): Promise<void>;
}

/**
 * Opens a tracer for each service.
 * @param registries the services' metrics, which count the spans that their tracers lose
 */
export async function openTracers(
  registries: Map<string, Registry>,
  options: Omit<TracerOptions, 'service' | 'metrics'>,
): Promise<Tracers> {
  const opened = new Map<string, Awaited<ReturnType<typeof openTracer>>>();
  for (const [service, metrics] of registries) opened.set(service, await openTracer({ service, metrics, ...options }));
  return {
    of: (service) => opened.get(service)?.tracer,
    async close() {
      await Promise.all([...opened.values()].map((each) => each.close()));
    },
  };
}
