import type { Clock } from '@tradewind/chassis/clock.ts';
import { LogLevels } from '@tradewind/chassis/log-levels.ts';
import type { Logger } from '@tradewind/chassis/logger.ts';
import type { ServiceRuntime } from '@tradewind/chassis/service.ts';
import { systemRandom as random } from '@tradewind/chassis/system/random.ts';
import { openTracer, type TracerOptions } from '@tradewind/host/tracing/open-tracer.ts';
import { Registry } from 'prom-client';

type RuntimesOptions = Omit<TracerOptions, 'service' | 'metrics'> & {
  logger: Logger;
  holder: string | undefined;
};

/** Gives the services of one process a logger, metrics and a tracer each, so that every line and span names its service. */
export function createRuntimes({ holder, ...options }: RuntimesOptions, cleanup: AsyncDisposableStack) {
  const { clock, logger } = options;
  const levels = new LogLevels(clock);
  levels.add('platform', logger);
  const tracers: { close(): Promise<void> }[] = [];
  cleanup.defer(() => levels.close());
  cleanup.defer(async () => void (await Promise.all(tracers.map((each) => each.close()))));
  const open = async (service: string, ownClock: Clock): Promise<ServiceRuntime> => {
    const metrics = new Registry();
    const { tracer, close } = await openTracer({ ...options, service, metrics });
    tracers.push({ close });
    const own = levels.add(service, logger.child({ service }));
    return { clock: ownClock, random, logger: own, metrics, tracer, ...(holder !== undefined && { holder }) };
  };
  return { levels, open };
}
